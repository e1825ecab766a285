package io.trivet.bench.load.generator;

/** The kind of a call. */
public enum Kind {
    GET,
    SET,
    CAS,
    LIST,
    TXN,
    COUNT,
    /** Renews a lease. The number of the task's key is the lease's id. */
    RENEW
}
