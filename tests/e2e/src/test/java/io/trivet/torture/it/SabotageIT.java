package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.Tool;
import io.trivet.torture.fault.choice.FaultChoice;
import io.trivet.torture.workload.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The torture test notices servers that are wrong. */
@Isolated("a node with the agent has no class archive, and beside other clusters takes a minute to start")
class SabotageIT {

    private static final int VIOLATION = 1;
    private static final int MOST_SECONDS = 80;

    private static final Duration LIMIT = Duration.ofMinutes(5);

    @ParameterizedTest
    @Tag("release:torture")
    @CsvSource({"lost-entry, kill, 6, linearizable", "applied-twice, restart, 13, no node reports damage"})
    void when_aRestartLosesOrRepeatsEntries_then_tortureFindsAViolation(
            String sabotage, String faults, int seconds, String check) {
        assertFound(sabotage, 1, seconds, check, faults);
    }

    @Test
    @Tag("release:torture")
    void when_theDiskLacksWrites_then_tortureFindsAViolation() {
        assertFound("unsynced-log", 1, 10, "linearizable", "power-loss");
    }

    /** It shows only if a quorum writes while a node is away. With two faults at once, a busy machine seldom has one. */
    @Test
    @Tag("release:torture")
    void when_aSnapshotLacksWrites_then_tortureFindsAViolation() {
        assertFound("snapshot-misses-writes", 1, 20, "no node reports damage", "snapshot", "--at-once", "1");
    }

    @ParameterizedTest
    @Tag("release:torture")
    @CsvSource({"votes-too-early, forgetting, 22, linearizable", "different-replica, none, 3, no node reports damage"})
    void when_aNodeVotesTooEarlyOrAReplicaDiffers_then_tortureFindsAViolation(
            String sabotage, String faults, int seconds, String check) {
        assertFound(sabotage, 1, seconds, check, faults);
    }

    @ParameterizedTest
    @Tag("release:backup")
    @CsvSource({"unarchived-entry", "different-archive"})
    void when_theArchiveIsNotTheLog_then_tortureFindsAViolation(String sabotage) {
        assertFound(sabotage, 1, 5, "extracts", "none", "--archive", "--nodes", "1");
    }

    /** It shows only if a node stops during a round. One that is starved stops ten times a second. */
    @Test
    @Tag("release:torture")
    void when_aReadUsesAnEarlierRound_then_tortureFindsAViolation() {
        assertFound("read-joins-round", 1, 15, "linearizable", "starve");
    }

    /** It shows only if the leader pauses for more than 0.5 s and less than an election takes: three times by this seed. */
    @Test
    @Tag("release:torture")
    void when_aWriteIsForwardedTwice_then_tortureFindsAViolation() {
        assertFound("forwards-twice", 2759, 12, "linearizable", "pause", "--at-once", "1");
    }

    @ParameterizedTest
    @Tag("release:torture")
    @CsvSource({
        "reads-without-barrier, 2, 3, linearizable",
        "transaction-in-halves, 1, 3, watches",
        "list-mixes-revisions, 1, 3, transactions",
        "forgotten-outcomes, 2, 3, transactions",
        "lost-events, 2, 3, watches"
    })
    void when_theServersAreSabotaged_then_theCheckForItFindsItWithoutAnyFault(
            String sabotage, int nodes, int seconds, String check) {
        assertFound(sabotage, 1, seconds, check, "none", "--nodes", String.valueOf(nodes));
    }

    /**
     * A busy machine makes few calls in a run of some seconds, so that a longer one may be needed.
     *
     * @param check how the name of the check begins that must report violations; others may do so too
     */
    private static void assertFound(
            String sabotage, long seed, int seconds, String check, String faults, String... options) {
        if (!faults.equals("none")) {
            Map<String, String> notRun =
                    FaultChoice.named(List.of(faults.split(",", -1))).notRun();
            assumeTrue(notRun.isEmpty(), notRun::toString);
        }
        Tool torture = torture(sabotage, seed, seconds, faults, options);
        boolean isFound = torture.exitCode() == VIOLATION
                && torture.output().lines().anyMatch(line -> line.startsWith(check) && line.endsWith(" VIOLATIONS"));
        if (!isFound && seconds < MOST_SECONDS) {
            assertFound(sabotage, seed, 2 * seconds, check, faults, options);
        } else {
            assertTrue(isFound, torture::toString);
        }
    }

    private static Tool torture(String sabotage, long seed, int seconds, String faults, String... options) {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add(0, sabotage);
        arguments.addAll(List.of("--faults", faults, "--seconds", String.valueOf(seconds)));
        arguments.addAll(List.of(
                "--seed", String.valueOf(Seed.announce("SabotageIT", seed).value())));
        arguments.addAll(List.of(
                "--report",
                Path.of("target", "it", "sabotage-" + sabotage).toAbsolutePath().toString()));
        Duration limit = LIMIT.plusSeconds(2L * seconds); // the check grows with the run
        return Tool.project(limit, "tests/torture/sabotage", arguments.toArray(String[]::new));
    }
}
