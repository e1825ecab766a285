/**
 * The layers between a client's socket and Undertow: TLS, timeouts, and filters for events that Undertow need not
 * receive.
 */
@NullMarked
package io.trivet.server.http.connection;

import org.jspecify.annotations.NullMarked;
