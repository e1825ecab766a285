/** Takes snapshots of the store, offers them to other members, and downloads theirs. */
@NullMarked
package io.trivet.server.raft.snapshot;

import org.jspecify.annotations.NullMarked;
