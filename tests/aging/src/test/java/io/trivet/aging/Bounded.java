package io.trivet.aging;

import java.util.Map;
import java.util.OptionalLong;

/** The objects of caches and histories, and the threads of pools. They may grow up to their limit in the product, and no further. */
final class Bounded {
    private static final int NODES = 3;

    /** The limit for one node, by the end of the figure's name. */
    private static final Map<String, Integer> LIMITS = Map.ofEntries(
            Map.entry(".DeletedRanges$DeletedRange", 5 * 1_000),
            Map.entry(".RecentPuts$Put", (256 << 10) / 32),
            Map.entry(".RecentPuts$Write", (256 << 10) / 32),
            Map.entry(".LeaderPlacement$Change", 1_000),
            Map.entry(".LogPages$Stamp", 1_024),
            Map.entry(".LogPage$Previous", 1_024),
            Map.entry(".HeavyHitters$Counter", 2 * 128),
            Map.entry(".RequestCounts$Client", 128),
            // The header tables of two HTTP/2 connections, beside Undertow's constants.
            Map.entry(".HpackEncoder$DynamicTableEntry", 128),
            Map.entry(".HttpString", 256),
            // One for each file of the store, which are counted themselves.
            Map.entry(".KnownDigests$Identity", 100),
            Map.entry(".CheckpointManifest$Part", 100),
            Map.entry(".ScrubPass$Step", 100),
            Map.entry(".ScrubPass$$Lambda", 100),
            // JRaft has these for each thread of a pool.
            Map.entry(".Recyclers$DefaultHandle;", 200),
            Map.entry(".Recyclers$DefaultHandle", 200),
            Map.entry(".Recyclers$Stack", 200),
            // Pools, with 64 processors.
            Map.entry("trivet-rpc-", 4),
            Map.entry("trivet-worker-", 128),
            Map.entry("trivet-raft-closure-", 64),
            Map.entry("JRaft-Node-ScheduleThreadPool", 20),
            Map.entry("JRaft-RPC-Processor-", 80),
            Map.entry("JRaft-Rpc-Closure-Executor-", 64),
            Map.entry("Append-Entries-Thread-Send", 128));

    private Bounded() {}

    static OptionalLong limit(String figure) {
        return LIMITS.entrySet().stream()
                .filter(limit -> figure.endsWith(limit.getKey()))
                .mapToLong(limit -> (long) NODES * limit.getValue())
                .findAny();
    }
}
