/**
 * Verifies which node is at the other end of a connection. A name may lead to any node, and members may share a
 * certificate.
 *
 * <ol>
 *   <li>The node that connects sends a {@link io.trivet.server.raft.identity.Greeting}: who it is, and which node it
 *       expects.
 *   <li>The other responds with its {@link io.trivet.server.raft.identity.Identity}.
 *   <li>Both verify with their {@link io.trivet.server.raft.identity.IdentityCheck}, and close the connection on a
 *       mismatch.
 * </ol>
 *
 * <p>So a response from a member's address is that member's, and code that counts addresses counts members. This finds mistakes. Only TLS
 * keeps out a node that lies.
 */
@NullMarked
package io.trivet.server.raft.identity;

import org.jspecify.annotations.NullMarked;
