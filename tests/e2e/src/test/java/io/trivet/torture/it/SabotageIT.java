package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.workload.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The torture test notices servers that are wrong. */
class SabotageIT {

    private static final int VIOLATION = 1;
    private static final int MOST_SECONDS = 40;

    private static final Duration LIMIT = Duration.ofMinutes(5);

    @ParameterizedTest
    @Tag("release:sabotage-disk")
    @CsvSource({
        "lost-entry, kill, 6",
        "applied-twice, restart, 12",
        "unsynced-log, power-loss, 10",
        "snapshot-misses-writes, 'snapshot,kill', 20"
    })
    void when_aRestartLosesOrRepeatsEntries_then_tortureFindsAViolation(String sabotage, String faults, int seconds) {
        assertFound(sabotage, 3, faults, seconds, "");
    }

    @ParameterizedTest
    @Tag("release:sabotage-pause")
    @CsvSource({"read-joins-round, 20", "forwards-twice, 20"})
    void when_aPausedLeaderIsMishandled_then_tortureFindsAViolation(String sabotage, int seconds) {
        assertFound(sabotage, 3, "pause", seconds, "");
    }

    @ParameterizedTest
    @Tag("release:sabotage")
    @CsvSource({
        "reads-without-barrier, 2, 3, linearizable",
        "transaction-in-halves, 1, 3, watches",
        "list-mixes-revisions, 1, 3, transactions",
        "forgotten-outcomes, 2, 3, transactions",
        "lost-events, 2, 3, watches"
    })
    void when_theServersAreSabotaged_then_theCheckForItFindsItWithoutAnyFault(
            String sabotage, int nodes, int seconds, String check) {
        assertFound(sabotage, nodes, "none", seconds, check);
    }

    /** A busy machine makes few calls in a run of some seconds, so that a longer one may be needed. */
    private static void assertFound(String sabotage, int nodes, String faults, int seconds, String check) {
        Tool torture = torture(sabotage, nodes, faults, seconds);
        boolean isFound = torture.exitCode() == VIOLATION
                && torture.output().lines().anyMatch(line -> line.startsWith(check) && line.endsWith(" VIOLATIONS"));
        if (!isFound && seconds < MOST_SECONDS) {
            assertFound(sabotage, nodes, faults, 2 * seconds, check);
        } else {
            assertTrue(isFound, torture::toString);
        }
    }

    private static Tool torture(String sabotage, int nodes, String faults, int seconds) {
        Path root = ProjectRoot.find().folder();
        return Tool.run(
                LIMIT,
                Map.of(),
                List.of(
                        root.resolve("tests/torture/sabotage").toString(),
                        sabotage,
                        "--nodes",
                        String.valueOf(nodes),
                        "--seconds",
                        String.valueOf(seconds),
                        "--faults",
                        faults,
                        "--seed",
                        String.valueOf(Seed.announce("SabotageIT", 1).value()),
                        "--report",
                        root.resolve("tests/e2e/target/it/sabotage-" + sabotage).toString()));
    }
}
