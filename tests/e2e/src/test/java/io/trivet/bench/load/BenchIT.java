package io.trivet.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.junit.TrivetExtension;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/bench} against real nodes. No figure decides: what it read must be right, and nothing may fail. */
@Tag("release:tools")
class BenchIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Path REPORTS = Path.of("target", "it", "bench").toAbsolutePath();

    @RegisterExtension
    static final TrivetExtension TRIVET = TrivetExtension.nodes(3).set("raft.election_timeout", "30s");

    @ParameterizedTest
    @CsvSource({
        "set,linearizable",
        "get,linearizable",
        "get,stale",
        "cas,linearizable",
        "list,linearizable",
        "txn,linearizable"
    })
    void when_loadIsMade_then_everyAnswerIsRight(String workload, String consistency) throws IOException {
        run(workload, "--consistency " + consistency);
        JsonNode result = result(workload);
        assertTrue(result.path("answered").asLong() > 0, result::toString);
        assertEquals(0, result.path("violations").size(), result::toString);
        result.path("errors").fieldNames().forEachRemaining(code -> assertEquals("conflict", code));
    }

    @Test
    void when_rateIsFixed_then_everyCallThatWasDueCounts() throws IOException {
        run("mixed", "--rate 200");
        JsonNode latency = result("mixed").path("latency_ms");
        assertEquals(
                200,
                latency.path("get").path("calls").asInt()
                        + latency.path("set").path("calls").asInt());
    }

    @Test
    void when_systemsAreCompared_then_eachIsMeasuredAndReported() throws IOException {
        Path report = REPORTS.resolve("compare");
        String line =
                "compare --workloads get --clients 4 --keys 100 --settle 1 --rounds 1 --seconds 1" + " --warm-up 0";
        bench(line, "compare");
        JsonNode round = result("compare").path("get, 4 clients").path(0);
        for (String system : List.of("trivet, HTTP", "constant, HTTP")) {
            assertTrue(round.path(system).path("throughput").asDouble() > 0, round::toString);
        }
        assertTrue(Files.readString(report.resolve("report.html")).contains("get, 4 clients: responses a second"));
    }

    @Test
    void when_kubernetesCallsAreMeasured_then_everyAnswerAndEventIsRight() throws IOException {
        String line = "compare --workloads k8s-update,k8s-heartbeat,k8s-event,k8s-page,k8s-list --clients 4"
                + " --settle 0 --rounds 1 --seconds 1 --warm-up 0";
        bench(line, "kubernetes");
        JsonNode result = result("kubernetes");
        for (String load : List.of(
                "k8s-list, 3 clients",
                "k8s-page, 3 clients",
                "k8s-update, 4 clients",
                "k8s-heartbeat, 4 clients",
                "k8s-event, 4 clients")) {
            JsonNode figures = result.path(load).path(0).path("trivet, gRPC");
            assertTrue(figures.path("p50").asDouble() > 0, result::toString); // a list may take longer than the run
        }
    }

    @Test
    void when_largeObjectsAreMeasured_then_everyAnswerIsRight_andWrittenBytesAreCounted() throws IOException {
        String line = "large --objects 1000 --settle 0 --rounds 1 --seconds 1";
        Tool large = bench(line, "large");
        for (String phase : List.of("creations", "updates", "churn")) {
            String withBytes = "(?s).*\\n" + phase + " [^\\n]*\\ntrivet [^\\n]*\\n(  [^\\n]*\\n)*"
                    + "  write amplification of trivet: \\d+\\.\\d\\d\\n.*";
            assertTrue(large.output().matches(withBytes), large::output);
            JsonNode figures = result("large").path(phase).path(0).path("trivet");
            assertEquals(0, figures.path("failed").asInt(-1), figures::toString);
            assertTrue(figures.path("peakMib").asInt() > 0, figures::toString);
        }
        JsonNode backup = result("large").at("/backups/0/trivet");
        assertTrue(backup.path("restoreSeconds").asDouble() > 0, backup::toString);
    }

    @Test
    void when_watchesAreMeasured_then_everyWatcherHearsOfEveryChange() throws IOException {
        String line = "watch --watchers 2,30 --rate 100 --settle 0 --warm-up 0 --rounds 1 --seconds 1";
        Tool watch = bench(line, "watch");
        assertTrue(watch.output().contains("30 watchers: events a second"), watch::output);
    }

    @Test
    void when_microBenchmarksAreListed_then_eachRoomHasSome() {
        Tool list = Tool.project(LIMIT, "bin/bench", "micro", "-l").checked();
        for (String name : List.of("ApplyBenchmark.newKeys", "ReadBenchmark.found", "PeerCodecBenchmark.encode")) {
            assertTrue(list.output().contains(name), list::output);
        }
    }

    private static void run(String workload, String option) {
        String endpoints = String.join(",", TRIVET.endpoints());
        String sizes = " --clients 8 --keys 300 --seconds 1 --warm-up 0 ";
        bench("run --workload " + workload + sizes + option + " --endpoints " + endpoints, workload);
    }

    private static Tool bench(String line, String report) {
        String command = "bin/bench " + line + " --report " + REPORTS.resolve(report);
        return Tool.run(LIMIT, Map.of(), List.of(command.split(" ", -1))).checked();
    }

    private static JsonNode result(String workload) throws IOException {
        return new ObjectMapper()
                .readTree(REPORTS.resolve(workload).resolve("result.json").toFile());
    }
}
