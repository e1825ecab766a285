package io.trivet.server.service;

import io.trivet.statemachine.locks.LockList;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A list of locks as this node has read it.
 *
 * @param staleness for stale reads, how stale the answer is at most; null when that is not known
 * @param clusterMillis the cluster's time then, by which locks end
 */
public record KvLocks(LockList list, @Nullable Duration staleness, long clusterMillis) {}
