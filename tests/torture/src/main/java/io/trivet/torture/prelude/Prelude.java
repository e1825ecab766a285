package io.trivet.torture.prelude;

import io.trivet.torture.cluster.LocalCluster;

/**
 * What a cluster goes through under load before its faults begin. The load and its checks span it. Each method throws
 * {@link IllegalStateException} if the cluster fails at it.
 */
public interface Prelude {

    /** Its name in the report. */
    String name();

    /** Runs before the nodes first start. */
    default void prepare(LocalCluster cluster) {}

    /** Leaves all nodes ready, and with the roles that they had. */
    void play(LocalCluster cluster, Cutover clients);

    /** Runs after the faults, still under load. */
    default void finish(LocalCluster cluster) {}

    /** Runs after the load. Removes whatever makes an idle leader write, as the archive's check needs a log that stands still. */
    default void cleanUp(LocalCluster cluster) {}

    /** What a prelude can ask of the load. */
    interface Cutover {

        /**
         * Pauses the writes, so that none is lost, while {@code succession} creates a cluster with higher revisions and
         * no history.
         */
        void during(Runnable succession);
    }
}
