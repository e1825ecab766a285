package io.trivet.torture;

import java.time.Duration;

/**
 * The next call of one client. All of it is chosen before any call is made, so that the same seed gives the same steps
 * whatever the responses are.
 *
 * @param kind of call
 * @param key that it concerns
 * @param node the number of the node
 * @param value that no other step writes
 * @param timeout how long the server may take
 */
record Step(Kind kind, String key, int node, String value, Duration timeout) {

    /** The calls of the API that a client makes. */
    public enum Kind {
        PUT(26),
        /** A put that creates. */
        CREATE(4),
        /** A put that replaces the record that this client last saw. */
        COMPARE_AND_SET(16),
        DELETE(5),
        /** A delete of the record that this client last saw. */
        COMPARE_AND_DELETE(3),
        GET(22),
        HEAD(4),
        /** A stale read that must be at least as new as everything that this client has seen. */
        GET_AT_LEAST(6),
        /** A read at a revision that this client has seen before. */
        GET_PAST(4),
        /** {@code POST /set}. */
        SET_MESSAGE(5),
        /** {@code GET /get}. */
        GET_MESSAGE(5);

        /** The percentage of steps that are of this kind. */
        final int share;

        Kind(int share) {
            this.share = share;
        }
    }
}
