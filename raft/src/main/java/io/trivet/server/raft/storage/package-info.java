/** What JRaft keeps on disk: its log, its term and vote, and its snapshots. */
@NullMarked
package io.trivet.server.raft.storage;

import org.jspecify.annotations.NullMarked;
