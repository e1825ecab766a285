/**
 * Connections between members: a {@link io.trivet.server.transport.PeerConnection} sends requests to another one, and a
 * {@link io.trivet.server.transport.Listener} receives theirs. This package knows connections and bytes, but not what
 * the bytes mean.
 */
@NullMarked
package io.trivet.server.transport;

import org.jspecify.annotations.NullMarked;
