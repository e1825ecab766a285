/**
 * The adapter: only this package holds JRaft's node, and it starts and stops it. The log, the vote, the snapshots and the transport that
 * it gives JRaft are in {@code storage}, {@code snapshot} and {@code peer}.
 */
@NullMarked
package io.trivet.server.raft.jraft;

import org.jspecify.annotations.NullMarked;
