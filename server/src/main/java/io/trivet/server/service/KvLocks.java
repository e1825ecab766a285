package io.trivet.server.service;

import io.trivet.statemachine.locks.LockList;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A list of locks as this node has read it.
 *
 * @param staleness for stale reads, the maximum staleness; null if unknown
 * @param clusterMillis the cluster's time at the read, by which locks expire
 */
public record KvLocks(LockList list, @Nullable Duration staleness, long clusterMillis) {}
