package io.trivet.bench.load.generator;

/** The kind of a call. */
public enum Kind {
    GET,
    SET,
    CAS,
    LIST,
    TXN,
    COUNT
}
