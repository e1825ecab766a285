package io.trivet.bench.measure;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.bench.cluster.ApiServer;
import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.cluster.KubeadmCertificates;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.measure.Cost;
import io.trivet.bench.load.measure.Meter;
import io.trivet.bench.load.measure.Usage;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.io.PrintStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A real API server of Kubernetes on a store. It is frozen and stopped with the store, and counts as the generator. */
final class ControlPlane {
    private static final int IN_PARALLEL = 3_000;
    private static final int ONE_BY_ONE = 500;
    private static final int DELETIONS = 500;
    static final int WRITES_PER_TURN = IN_PARALLEL + ONE_BY_ONE + DELETIONS;
    private static final int LISTS = 10;
    private static final Duration CLEANUP = Duration.ofMinutes(1);
    private static final String PATH = "/api/v1/namespaces/default/configmaps";
    private static final String KEYS = "/registry/configmaps/default";
    private static final String OBJECT =
            "{\"metadata\":{\"generateName\":\"bench-\"},\"data\":{\"value\":\"" + "v".repeat(1_000) + "\"}}";

    private final Contender<GrpcTarget> store;
    private final ApiServer server;
    private final PrintStream out;
    private final HttpClient http = KvClient.httpClient(Runnable::run);

    /** What each step of a turn took, in their order. */
    record Turn(Map<String, Usage> steps) {
        Usage usage() {
            return Usage.sum(List.copyOf(steps.values()));
        }
    }

    /** Starts the API server. */
    ControlPlane(Path parent, Contender<GrpcTarget> store, @Nullable KubeadmCertificates tls, PrintStream out)
            throws IOException {
        this.store = store;
        this.out = out;
        this.server = new ApiServer(parent, store.target().endpoints(), tls);
        store.attach(server.pid());
    }

    /** Creates, lists and deletes objects, and prints a line with this label for each step. */
    Turn turn(String label) {
        server.awaitReady();
        Map<String, Usage> steps = new LinkedHashMap<>();
        steps.put("create, 8 clients", time(PATH, IN_PARALLEL, "--json", OBJECT, "--parallel", "--parallel-max", "8"));
        steps.put("create, 1 client", time(PATH, ONE_BY_ONE, "--json", OBJECT));
        requireObjects(IN_PARALLEL + ONE_BY_ONE);
        steps.put("list all", time(PATH, LISTS));
        steps.put("delete " + DELETIONS, time(PATH + "?limit=" + DELETIONS, 1, "--request", "DELETE"));
        requireObjects(IN_PARALLEL + ONE_BY_ONE - DELETIONS);
        deleteInStore();
        // The API server's cache lags: it takes a revision's first event for the whole revision.
        Poll.until(store.name() + " has no objects", CLEANUP, () -> objects() == 0);
        steps.forEach((step, usage) -> print(label, step, usage));
        return new Turn(steps);
    }

    private Usage time(String path, int requests, String... options) {
        try (Meter meter = new Meter(store.target(), server.pid())) {
            Tool run = server.request(path, requests, options).checked();
            return new Usage(run.took().toNanos() / 1e9, meter.read().costs());
        }
    }

    /** The API server deletes one object at a time, which would take most of a turn. */
    private void deleteInStore() {
        Map<String, byte[]> range = Map.of(
                "key",
                (KEYS + "/").getBytes(StandardCharsets.UTF_8),
                "range_end",
                (KEYS + "0").getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(store.target().member(0).resolve("/v3/kv/deleterange"))
                .timeout(CLEANUP)
                .POST(BodyPublishers.ofString(Unchecked.get(() -> new ObjectMapper().writeValueAsString(range))))
                .build();
        HttpResponse<String> response = Unchecked.get(() -> http.send(request, BodyHandlers.ofString()));
        if (response.statusCode() != 200) {
            throw new IllegalStateException(store.name() + " did not delete the objects: " + response.body());
        }
    }

    private int objects() {
        String list = server.request(PATH, 1).checked().output();
        return Unchecked.get(() -> new ObjectMapper().readTree(list))
                .path("items")
                .size();
    }

    private void requireObjects(int expected) {
        int found = objects();
        if (found != expected) {
            throw new IllegalStateException(store.name() + " has " + found + " objects, not " + expected);
        }
    }

    private void print(String label, String step, Usage usage) {
        Cost nodes = usage.servers();
        out.printf(
                Locale.ROOT,
                "  %-8s %-6s %-18s %6.2f s   store %6.2f s of CPU (C1 %5.2f, C2 %5.2f)"
                        + "   API server %5.2f s   peak %d MiB%n",
                label,
                store.name(),
                step,
                usage.seconds(),
                nodes.cpuSeconds(),
                nodes.c1Seconds(),
                nodes.c2Seconds(),
                usage.generator().cpuSeconds(),
                nodes.peakMib());
    }
}
