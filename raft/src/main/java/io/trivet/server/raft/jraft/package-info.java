/**
 * The adapter for JRaft: only this package holds, starts and stops JRaft's node. The log, the hard state, the snapshots
 * and the transport that it gives JRaft are in {@code storage}, {@code snapshot} and {@code peer}.
 */
@NullMarked
package io.trivet.server.raft.jraft;

import org.jspecify.annotations.NullMarked;
