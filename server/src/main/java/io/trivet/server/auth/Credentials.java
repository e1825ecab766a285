package io.trivet.server.auth;

import org.jspecify.annotations.Nullable;

/**
 * The credentials that identify the client of a request.
 *
 * @param authorization the header {@code Authorization}; null without one
 * @param certificate the common name of the client's certificate, which is used if there is no header; null if there is
 *     none, or if it must not be used
 */
public record Credentials(
        @Nullable String authorization, @Nullable String certificate) {}
