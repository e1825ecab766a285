/**
 * When a batch of calls may go: the one rule for log entries, forwarded writes and read-index rounds. {@link Pace} is
 * the rule. It uses {@code Pressure}, which shows whether waiting would gather calls, and {@link RoundTrip}, which shows
 * how much of a batch's latency is the network's.
 */
@NullMarked
package io.trivet.server.raft.pace;

import org.jspecify.annotations.NullMarked;
