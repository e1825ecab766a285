package io.trivet.server.http.message;

import java.util.concurrent.CompletableFuture;

/**
 * One call of the API. Runs on an I/O thread and must not block. It may throw a {@link ProblemException}, or complete
 * its future with one.
 */
@FunctionalInterface
public interface Endpoint {
    CompletableFuture<Response> handle(Request request);
}
