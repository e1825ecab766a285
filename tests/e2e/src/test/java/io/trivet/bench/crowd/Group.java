package io.trivet.bench.crowd;

import java.net.URI;

/**
 * Honest clients that do one thing, with keys of their own.
 *
 * @param size up to 1; the numbers of clients in the code are those at full size
 * @param slow the address of a slow link to the server
 */
record Group(Crowd crowd, Keys keys, double size, URI slow) {

    interface Kind {
        void run(Group group) throws Exception;
    }

    int upTo(int most) {
        return (int) Math.ceil(most * size);
    }

    URI address(boolean isSlow) {
        return isSlow ? slow : crowd.server.address();
    }
}
