package io.trivet.server.cli.transfer;

/** Counts the outcomes for a file's records. Not thread-safe. */
final class Tally {
    long added;
    long changed;
    long same;

    /** Records whose key exists with another value, which is kept. */
    long kept;

    /** Records that were deliberately skipped. */
    long leftOut;

    /** Records that the cluster rejected. */
    long refused;

    /** A human-readable summary. */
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
