package io.trivet.server.monitor;

import io.trivet.server.metrics.Selector;

/** The histograms that alerts and figures are made from. */
final class Selectors {
    private static final Selector REQUESTS = Selector.of("trivet.http.request");
    private static final String KEYS = "/v1/kv|/v1/kv/[{]key}";

    /**
     * Client requests, excluding those of probes, Prometheus, {@code trivet status}, {@code trivet usage} and the web
     * page's charts.
     */
    static final Selector OF_CLIENTS =
            REQUESTS.whereNot("route", "/livez|/readyz|/health|/metrics|/ui/.*|/v1/cluster.*|/v1/load|/v1/usage");

    /** Reads, excluding those that wait for a change. */
    static final Selector READS = REQUESTS.where("route", KEYS)
            .where("method", "GET|HEAD")
            .or(REQUESTS.where("route", "/get|/etcdserverpb.KV/Range|/v3/kv/range"));

    /** Writes, excluding the requests that wait for a lock. */
    static final Selector WRITES = REQUESTS.where("route", KEYS + "|/set|/v1/txn|/v1/leases.*")
            .where("method", "PUT|POST|DELETE")
            .or(REQUESTS.where("route", "/etcdserverpb.KV/(Put|Txn|DeleteRange)|/v3/kv/(put|txn|deleterange)"));

    static final Selector SYNCS = Selector.of("trivet.log.append");

    private Selectors() {}

    /**
     * The meters from which a node reports a measure. A percentile leaves out the requests whose client has given up or was late
     * with its body, as the cluster did not decide their duration. That is no part of the measure's selector, by whose text
     * members of all releases find it in a report.
     */
    static Selector reported(Measure measure) {
        Selector all = measure.selector();
        return measure.kind() == Measure.Kind.PERCENTILE ? all.whereNot("status", "408|499") : all;
    }
}
