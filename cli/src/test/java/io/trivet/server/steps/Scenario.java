package io.trivet.server.steps;

/** Something that {@link Cluster#a} does with its files. */
interface Scenario {
    int SNAPSHOT_ENTRIES = 6;
    String SNAPSHOTS = "raft.snapshot_log_entries=" + SNAPSHOT_ENTRIES;

    /** Whether it is cut off too, besides meeting errors. */
    default boolean isCut() {
        return true;
    }

    /** Makes the old state from empty directories. Runs once. */
    void prepare(Cluster cluster) throws Exception;

    /** Goes from the old state to the new one, with {@link Cluster#watch} before the first step that counts. One step may fail. */
    void act(Cluster cluster) throws Exception;

    /** Starts the node after a kill, and requires the old or the new state. Then does what the manual says, and requires the new one. */
    void resume(Cluster cluster) throws Exception;
}
