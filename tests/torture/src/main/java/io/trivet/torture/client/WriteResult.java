package io.trivet.torture.client;

/** What a client knows about a write after its call has completed. */
public enum WriteResult {
    /** The write was acknowledged: every later read shows it or something newer. */
    APPLIED,
    /** The write has not happened and never will. */
    NOT_APPLIED,
    /** The write may have happened, or may still happen, at most once. */
    UNKNOWN
}
