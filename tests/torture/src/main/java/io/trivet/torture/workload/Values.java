package io.trivet.torture.workload;

/**
 * Values of mixed lengths, so that records cross the length from which a store keeps a value apart from its row.
 * Stateless.
 */
public final class Values {
    private static final char PADDING = '~';
    private static final int BORDER = 1_024;

    /**
     * The lengths of successive values; most are as short as their names. Their number is prime, so that no cycle of a
     * client always gets the same length.
     */
    private static final int[] LENGTHS = {0, 0, BORDER, 0, 0, BORDER - 1, 0, 0, 0, 3 * BORDER, 0};

    private Values() {}

    /** The value for a client's numbered write, which no other write has. */
    public static String of(String client, long number) {
        String name = client + "-" + number;
        return name
                + String.valueOf(PADDING).repeat(Math.max(0, LENGTHS[(int) (number % LENGTHS.length)] - name.length()));
    }
}
