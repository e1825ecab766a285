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
            Map.entry(".MemberMetrics$Growth", 300), // those of the last minutes
            // The header tables of two HTTP/2 connections, beside Undertow's constants.
            Map.entry(".HpackEncoder$DynamicTableEntry", 128),
            Map.entry(".HttpString", 256),
            // One for each file of the store, which are counted themselves.
            Map.entry(".KnownDigests$Identity", 100),
            Map.entry(".CheckpointManifest$Part", 100),
            Map.entry(".ScrubPass$Step", 100),
            Map.entry(".ScrubPass$$Lambda", 100),
            // A segment of the log has 8 MiB.
            Map.entry("the Raft log", 2 * 8_192),
            // One for each thousand keys.
            Map.entry(".RangeCounts$Span", 50),
            // Pools, with 64 processors.
            Map.entry("trivet-rpc-", 4),
            Map.entry("trivet-votes-", 4),
            Map.entry("trivet-connect-", 2 * 8),
            Map.entry("trivet-http-tls-", 32),
            Map.entry("ForkJoinPool.commonPool-worker-", 64),
            Map.entry("trivet-client", 16), // as many as calls in flight
            Map.entry("trivet-worker-", 128),
            Map.entry("trivet-raft-closure-", 64),
            Map.entry("JRaft-Node-ScheduleThreadPool", 20),
            Map.entry("JRaft-RPC-Processor-", 80),
            Map.entry("JRaft-Rpc-Closure-Executor-", 64),
            Map.entry("Append-Entries-Thread-Send", 16),
            // One for each thread that has handled an entry.
            Map.entry(".SlicedCrc64", 128),
            // One for each thread that has sent a response, in a weak map.
            Map.entry(".DefaultByteBufferPool$ThreadLocalData", 128),
            // These have no limit: a node keeps the address of each member since its start, which takes some dozen
            // bytes.
            Map.entry(".jraft.util.Endpoint", 100),
            Map.entry(".NodeConfig$Address", 100));

    private Bounded() {}

    static OptionalLong limit(Resource resource, String figure) {
        return LIMITS.entrySet().stream()
                .filter(limit -> resource != Resource.HEAP && figure.endsWith(limit.getKey()))
                .mapToLong(limit -> (long) NODES * limit.getValue())
                .findAny();
    }
}
