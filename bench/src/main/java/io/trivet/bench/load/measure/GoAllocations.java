package io.trivet.bench.load.measure;

import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;

/** Reads the metrics of a server that is written in Go, such as etcd. */
record GoAllocations(URI server) implements Allocations {
    private static final String METRIC = "go_memstats_alloc_bytes_total ";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient HTTP = KvClient.httpClient(Runnable::run);

    @Override
    public long bytes() {
        Reply reply = new KvClient(HTTP, server, TIMEOUT).call("GET", "/metrics");
        String metrics = reply instanceof Reply.Response response ? response.text() : "";
        return metrics.lines()
                .filter(line -> line.startsWith(METRIC))
                .map(line -> (long) Double.parseDouble(line.substring(METRIC.length())))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(server + " has no metric " + METRIC.strip()));
    }

    @Override
    public void close() {}
}
