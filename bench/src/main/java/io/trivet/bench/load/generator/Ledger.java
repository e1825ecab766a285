package io.trivet.bench.load.generator;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the writes of each key, and checks responses against them. It never queries the system: it counts the versions
 * of each key as they are sent, and no other client may write these keys. Used only by the clients' thread.
 *
 * <p>A key is <em>settled</em> if its last write was alone: no other write of the key was in flight at any time from
 * before it was sent until it was acknowledged, and none has been sent since. A linearizable read that begins and ends
 * while the key is settled must show exactly that version. A write of unknown outcome may happen at any time, so its
 * key is never settled again.
 */
public final class Ledger {

    private static final int MAX_DESCRIBED = 10;

    private final Keyspace keyspace;
    private final int[] sent;
    private final int[] settled;
    private final short[] inFlight;
    private final long[] revisions;
    private final List<String> violations = new ArrayList<>();
    private long violationCount;
    private int writtenKeys;

    public Ledger(Keyspace keyspace) {
        this.keyspace = keyspace;
        this.sent = new int[keyspace.keys()];
        this.settled = new int[keyspace.keys()];
        this.inFlight = new short[keyspace.keys()];
        this.revisions = new long[keyspace.keys()];
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    /** Returns a copy, which checks reads at the present revision after later writes. */
    public Ledger snapshot() {
        Ledger copy = new Ledger(keyspace);
        System.arraycopy(sent, 0, copy.sent, 0, sent.length);
        System.arraycopy(settled, 0, copy.settled, 0, settled.length);
        System.arraycopy(revisions, 0, copy.revisions, 0, revisions.length);
        return copy;
    }

    /** The revision of the last acknowledged write of a key; 0 when there was none. */
    public long revision(int key) {
        return revisions[key];
    }

    /** Returns the highest key number that a write was sent for, plus one. */
    public int writtenKeys() {
        return writtenKeys;
    }

    /** Returns this key, or the next one that has no write in flight. There must be more keys than clients. */
    public int nextIdle(int key) {
        return inFlight[key] == 0 ? key : nextIdle((key + 1) % inFlight.length);
    }

    /** The version that a key certainly has; 0 when that is unknown. */
    int settled(int key) {
        return settled[key];
    }

    /** Records a write that is about to be sent. */
    Write write(int key) {
        boolean wasSettled = settled[key] != 0;
        boolean alone = inFlight[key] == 0;
        writtenKeys = Math.max(writtenKeys, key + 1);
        inFlight[key]++;
        sent[key]++;
        settled[key] = 0;
        return new Write(key, sent[key], alone, wasSettled);
    }

    /** Records that a write was acknowledged, and checks its revision. */
    void written(Write write, long revision) {
        int key = write.key();
        inFlight[key]--;
        if (revision <= revisions[key] && stillAlone(write)) {
            violation(write.key(), "was written with revision " + revision + " after " + revisions[key]);
        }
        revisions[key] = Math.max(revisions[key], revision);
        if (stillAlone(write)) {
            settled[key] = write.version();
        }
    }

    /** Records that a conditional write was refused, and checks that the record could have changed. */
    void conflict(Write write) {
        inFlight[write.key()]--;
        if (write.wasSettled() && stillAlone(write)) {
            violation(write.key(), "refused a compare-and-set that nobody had overtaken");
        }
    }

    /** Records that a write was not applied, because another record of its transaction had changed. */
    void dropped(Write write) {
        inFlight[write.key()]--;
    }

    /**
     * Checks the value that a read has returned.
     *
     * @param settledBefore the result of {@link #settled} when the read was sent; 0 accepts any version that was
     *     written
     */
    void read(int key, byte[] value, int settledBefore) {
        int version = keyspace.version(key, value);
        if (version < 1 || version > sent[key]) {
            violation(key, "holds " + value.length + " bytes that were never written to it");
        } else if (settledBefore != 0 && settledBefore == sent[key] && version != settledBefore) {
            violation(key, "shows its version " + version + " after " + settledBefore + " was acknowledged");
        }
    }

    /** Records a violation: a read did not find a key that was written before. */
    void missing(int key) {
        violation(key, "is missing");
    }

    /** Describes the first violations, and how many more there are. */
    public List<String> violations() {
        List<String> shown = new ArrayList<>(violations);
        if (violationCount > violations.size()) {
            shown.add("and " + (violationCount - violations.size()) + " more");
        }
        return shown;
    }

    private boolean stillAlone(Write write) {
        return write.alone() && sent[write.key()] == write.version();
    }

    private void violation(int key, String what) {
        violation("key " + key + " " + what);
    }

    /** Records a wrong response; {@code what} is one sentence. */
    public void violation(String what) {
        violationCount++;
        if (violations.size() < MAX_DESCRIBED) {
            violations.add(what);
        }
    }

    /**
     * One write.
     *
     * @param alone whether no other write of the key was in flight when it began
     * @param wasSettled whether the key's value, and so its revision, was known at that time
     */
    record Write(int key, int version, boolean alone, boolean wasSettled) {}
}
