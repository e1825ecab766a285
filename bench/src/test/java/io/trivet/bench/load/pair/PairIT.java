package io.trivet.bench.load.pair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.generator.Kind;
import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.options.CommandLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/bench pair} with real clusters. No comparison of speed decides. */
@Tag("release:tools")
class PairIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int SYNC_MILLIS = 30;
    private static final int ROUND_TRIP_MILLIS = 100;
    private static final int TRIVET = 0;
    private static final int ETCD = 1;

    @Test
    void when_aBuildIsComparedWithEtcd_then_eachLineHasAllFigures_andWritesOfBothWaitForTheSlowSync(@TempDir Path other)
            throws IOException {
        assumeTrue(EtcdCluster.installed() && Tool.installed("gcc"), "there is no etcd or no gcc");
        Path launcher = Files.createDirectory(other.resolve("bin")).resolve("trivet");
        Files.writeString(
                launcher,
                "#!/bin/sh\necho \"$1\" >> \"$0.calls\"\nexec '"
                        + ProjectRoot.find().launcher() + "' \"$@\"\n");
        assertTrue(launcher.toFile().setExecutable(true));
        Path report = Path.of("target", "it", "pair").toAbsolutePath();
        String options = "pair --with etcd --rounds 2 --scale 1 --settle 0 --clients 1,4 --sync-delay " + SYNC_MILLIS;
        List<String> arguments = new ArrayList<>(List.of(options.split(" ", -1)));
        arguments.addAll(List.of("--build", other.toString(), "--report", report.toString()));
        LocalCluster.deleteTree(report);
        Tool pair = Tool.project(TIMEOUT, "bin/bench", arguments.toArray(String[]::new))
                .checked();
        assertFalse(pair.output().contains("--settle"), pair::output);
        assertEquals(List.of("result.json"), List.of(report.toFile().list()));

        JsonNode result =
                new ObjectMapper().readTree(report.resolve("result.json").toFile());
        assertEquals(6, Collections.frequency(Files.readAllLines(other.resolve("bin/trivet.calls")), "server"));
        assertTrue(
                result.findValues("periodic_seconds").stream().anyMatch(seconds -> seconds.asDouble() > 0),
                "no thread has a name that ThreadKind knows");
        for (Line line : CommandLines.parse(new PairCommand(), "--with", "etcd", "--clients", "1,4")
                .lines()) {
            JsonNode lastRound = result.path("lines").path(line.toString()).path(1);
            assertEquals(2, lastRound.size(), line::toString);
            for (JsonNode build : lastRound) {
                for (Figure figure : Figure.JUDGED) {
                    boolean applies =
                            figure != Figure.EVENT_LAG_MILLIS || line.workload().isWatched();
                    assertEquals(applies, build.path(figure.key()).asDouble() > 0, line + ": " + build);
                }
                // etcd renews in memory.
                boolean timesSyncs = line.workload().writes()
                        && line.workload().times(Kind.SET)
                        && line.workload() != Workload.RENEWAL;
                assertTrue(!timesSyncs || build.path("median_millis").asDouble() >= SYNC_MILLIS, line + ": " + build);
                // Reading etcd's counter allocates about as much as a lone operation, and not always the same.
                assertTrue(
                        line.workload() != Workload.CREATE_6K
                                || line.operations() == 1
                                || build.path("allocated_kb").asDouble() > 3 * 60,
                        "each member holds the values: " + build);
            }
        }
    }

    @Test
    void when_membersAreFarApart_then_callsToEachRoleTakeTheirRoundTrips(@TempDir Path report) throws IOException {
        assumeTrue(EtcdCluster.installed(), "there is no etcd");
        assumeTrue(DelayLine.missing().isEmpty(), () -> DelayLine.missing().orElseThrow());
        String options = "pair --with etcd --rounds 1 --scale 1 --settle 0 --workloads update,renewal"
                + " --to leader,follower --rates 50 --turn 300 --turns 1 --round-trip " + ROUND_TRIP_MILLIS;
        List<String> arguments = new ArrayList<>(List.of(options.split(" ", -1)));
        arguments.addAll(List.of("--report", report.toString()));
        Tool.project(TIMEOUT, "bin/bench", arguments.toArray(String[]::new)).checked();

        JsonNode lines = new ObjectMapper()
                .readTree(report.resolve("result.json").toFile())
                .path("lines");
        for (Line.Api api : Line.Api.values()) {
            for (int build : List.of(TRIVET, ETCD)) {
                assertTrue(roundTrips(lines, "update, " + api + ", leader", build) >= 1, lines::toString);
                assertTrue(roundTrips(lines, "update, " + api + ", follower", build) >= 2, lines::toString);
            }
            assertTrue(roundTrips(lines, "renewal, " + api + ", leader", TRIVET) >= 1, lines::toString);
        }
        assertTrue(
                roundTrips(lines, "renewal, grpc, leader", ETCD) < roundTrips(lines, "renewal, grpc, follower", ETCD),
                () -> "etcd's leader renews from memory: " + lines);
    }

    /** Returns a line's median latency, in round trips. */
    private static double roundTrips(JsonNode lines, String line, int build) {
        JsonNode figures = lines.required(line + ", 50 a second").path(0).path(build);
        return figures.required("median_millis").asDouble() / ROUND_TRIP_MILLIS;
    }

    @ParameterizedTest
    @CsvSource({"pair, needs --with", "pair --with docs, docs has no bin/trivet", "pair --with . --rounds 0, from 1 to"
    })
    void when_theOptionsAreWrong_then_theCauseIsNamed(String arguments, String cause) {
        Tool pair = Tool.project(TIMEOUT, "bin/bench", arguments.split(" ", -1));
        assertEquals(2, pair.exitCode());
        assertTrue(pair.messages().contains(cause), pair::messages);
    }
}
