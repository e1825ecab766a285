package io.trivet.bench.load.pair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.bench.cluster.EtcdCluster;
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
                    boolean applies = figure != Figure.EVENT_LAG_MILLIS || line.workload().isWatched();
                    assertEquals(applies, build.path(figure.key()).asDouble() > 0, line + ": " + build);
                }
                assertTrue(
                        !line.workload().writes() || build.path("median_millis").asDouble() >= SYNC_MILLIS,
                        line + ": " + build);
                // Reading etcd's counter allocates about as much as a lone operation, and not always the same.
                assertTrue(
                        line.workload() != Workload.CREATE_6K
                                || line.operations() == 1
                                || build.path("allocated_kb").asDouble() > 3 * 60,
                        "each member holds the values: " + build);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"pair, needs --with", "pair --with docs, docs has no bin/trivet", "pair --with . --rounds 1, from 2 to"
    })
    void when_theOptionsAreWrong_then_theCauseIsNamed(String arguments, String cause) {
        Tool pair = Tool.project(TIMEOUT, "bin/bench", arguments.split(" ", -1));
        assertEquals(2, pair.exitCode());
        assertTrue(pair.messages().contains(cause), pair::messages);
    }
}
