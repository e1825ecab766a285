package io.trivet.server.raft.node;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the log.
 *
 * @param proposal the encoded writes; null in an entry of Raft itself, such as a configuration
 * @param checksum null in an entry without one
 */
public record RaftEntry(
        EntryId id, @Nullable ByteBuffer proposal, @Nullable Long checksum) {}
