package io.trivet.aging;

/** A cluster, and what its users do with it. */
interface Profile {
    Cluster cluster();

    void liveOneDay() throws Exception;

    /** The size of the keys and values that were added on purpose. The store may grow by that. */
    long addedBytes();

    /** Waits until all has expired that the last days have left. */
    void awaitExpiry() throws Exception;

    /** Checks the data after the last census. */
    void finish() throws Exception;
}
