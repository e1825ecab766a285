/**
 * HTTP/1.1 on non-blocking sockets, with a fixed number of threads. Decision 0040 says why the JDK's client is not
 * used. Not public API.
 *
 * <ol>
 *   <li>{@link HttpConnections} takes a {@link Request} on any thread, and passes it to the {@link EventLoop}, which runs all the rest.
 *   <li>The node's {@link ConnectionPool} gives it an idle {@link Connection}, or the next one that is freed, or that a
 *       {@link Dialer} opens.
 *   <li>A {@link Transfer} writes the request, and feeds a {@link ResponseParser}.
 *   <li>The connection returns to the pool, if both messages were complete.
 * </ol>
 *
 * <p>Nothing here retries a request, or limits its time once it has a connection.
 */
@NullMarked
package io.trivet.client.http.wire;

import org.jspecify.annotations.NullMarked;
