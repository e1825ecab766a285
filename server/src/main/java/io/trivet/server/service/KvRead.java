package io.trivet.server.service;

import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.storage.KeyRecord;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read.
 *
 * @param revision the store's revision that the result reflects
 * @param record the key's record at that revision, null when it had none
 * @param consistency the consistency that the request asked for
 * @param staleness for stale reads, the maximum staleness; null if unknown
 * @param clusterMillis the cluster's time, by which the record expires
 */
public record KvRead(
        long revision,
        @Nullable KeyRecord record,
        Consistency consistency,
        @Nullable Duration staleness,
        long clusterMillis) {}
