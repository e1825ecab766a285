/** What stands between a client's socket and Undertow: TLS, time limits, and events that Undertow need not hear of. */
@NullMarked
package io.trivet.server.http.connection;

import org.jspecify.annotations.NullMarked;
