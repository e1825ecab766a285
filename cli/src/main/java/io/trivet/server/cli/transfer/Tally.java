package io.trivet.server.cli.transfer;

/** What became of the records of a file. One thread. */
final class Tally {
    long added;
    long changed;
    long same;

    /** They exist with another value, and are to stay. */
    long kept;

    /** They were not to be written. */
    long leftOut;

    /** The cluster does not take them. */
    long refused;

    /** For people. */
    @Override
    public String toString() {
        return added + " new, " + changed + " changed, " + same + " the same" + also(kept, "kept")
                + also(leftOut, "left out") + also(refused, "refused");
    }

    private static String also(long count, String what) {
        return count == 0 ? "" : ", " + count + " " + what;
    }

    String json(boolean isDryRun) {
        return "{\"dry_run\":" + isDryRun + ",\"new\":" + added + ",\"changed\":" + changed + ",\"same\":" + same
                + ",\"kept\":" + kept + ",\"left_out\":" + leftOut + ",\"refused\":" + refused + "}";
    }
}
