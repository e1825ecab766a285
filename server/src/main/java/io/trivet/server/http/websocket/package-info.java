/** WebSockets: the handshake, and messages in both directions with bounded memory. */
@NullMarked
package io.trivet.server.http.websocket;

import org.jspecify.annotations.NullMarked;
