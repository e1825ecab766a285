package io.trivet.client.http;

import io.trivet.client.http.wire.Request;
import java.util.Objects;

/** Cleans the tokens that programs read from files and variables. No message quotes one. */
public final class BearerToken {
    private BearerToken() {}

    /**
     * Removes a byte order mark, and white space at both ends.
     *
     * @throws IllegalArgumentException when the rest cannot be sent
     */
    public static String clean(String text) {
        Objects.requireNonNull(text, "the token is null");
        String token = (text.startsWith("\uFEFF") ? text.substring(1) : text).strip();
        if (!Request.isHeaderValue(token)) {
            throw new IllegalArgumentException("the token has a line break or another character that no token has;"
                    + " if it comes from a file, that must have one line in UTF-8");
        }
        return token;
    }
}
