/**
 * The handlers of the calls below {@code /v1}, and of {@code /get} and {@code /set}. Each turns a request into an operation of a
 * service, and its result into a response. {@code Routes} has their paths, permissions and limits. They run on I/O threads,
 * and must not block.
 */
@NullMarked
package io.trivet.server.http.v1;

import org.jspecify.annotations.NullMarked;
