package io.trivet.client.http;

import io.trivet.client.http.wire.Request;
import java.util.Objects;
import java.util.function.Supplier;

/** The token of a client, which programs read from files and variables. No message quotes one. Thread-safe. */
public final class BearerToken {
    private final Supplier<String> supplier;

    /** Whether a node has served this client. */
    private volatile boolean wasAccepted;

    /** Supplies a token that never changes. It is no record, which would print the token. */
    private static final class Fixed implements Supplier<String> {
        private final String token;

        Fixed(String token) {
            this.token = token;
        }

        @Override
        public String get() {
            return token;
        }
    }

    BearerToken(Supplier<String> supplier) {
        this.supplier = supplier;
    }

    /**
     * Returns the supplier of a token that never changes.
     *
     * @throws IllegalArgumentException when it cannot be sent
     */
    public static Supplier<String> fixed(String text) {
        return new Fixed(clean(text));
    }

    /** The token for the next request; empty for none. */
    String current() {
        return clean(supplier.get());
    }

    /** Notes how a call has ended. */
    void note(CallResult response) {
        if (!wasAccepted && response.status() != 401 && !response.isTemporary()) {
            wasAccepted = true;
        }
    }

    /**
     * Whether a 401 may be due to a rotation, in which the nodes and the supplier do not change at the same moment. A client that no node
     * has served more likely has a wrong token, unless it has another by now.
     */
    boolean mayBeRotating(String refused) {
        if (supplier instanceof Fixed || refused.isEmpty()) {
            return false;
        }
        try {
            return wasAccepted || !refused.equals(current());
        } catch (Throwable e) { // a supplier may throw anything, and the 401 says more
            return false;
        }
    }

    /**
     * Removes a byte order mark, and white space at both ends.
     *
     * @throws IllegalArgumentException when the rest cannot be sent
     */
    private static String clean(String text) {
        Objects.requireNonNull(text, "the token is null");
        String token = (text.startsWith("\uFEFF") ? text.substring(1) : text).strip();
        if (!Request.isHeaderValue(token)) {
            throw new IllegalArgumentException("the token has a line break or another character that no token has;"
                    + " if it comes from a file, that must have one line in UTF-8");
        }
        return token;
    }
}
