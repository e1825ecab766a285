package io.trivet.server.raft.peer;

/**
 * The term that a node is in. When it sent this, it had not voted in a later one.
 *
 * @param instance identifies its data directory; see {@link io.trivet.server.directory.NodeIdentity}. A node that has
 *     since taken over its id and its address, but does not know how it voted, has a different instance
 * @param term its current term
 */
public record TermConfirmation(String instance, long term) {}
