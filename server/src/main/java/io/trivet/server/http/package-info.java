/**
 * The HTTP API. {@link io.trivet.server.http.Routes} shows all of it. Only {@link
 * io.trivet.server.http.message.ErrorResponses} turns failures into status codes.
 *
 * <p>Requests are parsed on Undertow's I/O threads, which also send most responses and wait for nothing but a fast
 * disk.
 */
@NullMarked
package io.trivet.server.http;

import org.jspecify.annotations.NullMarked;
