package io.trivet.torture.multikey;

/** The keys of this load. */
public final class Keys {

    /** The prefix of the accounts, whose sum never changes, and of the counter. */
    public static final String BANK = "bank/";

    /** The key that counts the transactions that have changed the bank. */
    public static final String COUNTER = BANK + "count";

    /** The prefix of the queue. Clients append to it, and delete from its head. */
    public static final String QUEUE = "queue/";

    /** How many records stand between the accounts and the queue; nodes read 1,000 at a time. */
    static final int FILLERS = 1_000;

    static final int ACCOUNTS = 10;
    static final int BALANCE = 100;

    private Keys() {}

    static String account(int number) {
        return BANK + number;
    }

    static String filler(int number) {
        return MultiKeyClient.FILLER + number;
    }
}
