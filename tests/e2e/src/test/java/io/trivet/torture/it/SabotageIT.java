package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.fault.choice.FaultChoice;
import io.trivet.torture.workload.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The torture test notices servers that are wrong. */
@Tag("once")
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

    @Test
    @Tag("release:torture")
    void when_aReplicaDiffers_then_tortureFindsAViolation() {
        assertFound("different-replica", 1, 3, "no node reports damage", "none");
    }

    @Test
    @Tag("release:torture")
    void when_aStaleFencingTokenIsAccepted_then_theLockCheckFindsTheWrite() {
        Pattern wanted = violation("a lock has one holder", "succeeded under lock/.* had lost");
        assertFound("any-token", 1, 5, wanted, "none", "--nodes", "1");
    }

    @Test
    @Tag("release:torture")
    void when_theClustersClockIsFast_then_theExpiryCheckFindsAnEarlyExpiry() {
        Pattern wanted = violation("what ends by itself", "ended [0-9]+ ms early");
        assertFound("fast-clock", 1, 5, wanted, "none", "--nodes", "1");
    }

    @ParameterizedTest
    @Tag("release:backup")
    @CsvSource({"unarchived-entry", "different-archive"})
    void when_theArchiveIsNotTheLog_then_tortureFindsAViolation(String sabotage) {
        assertFound(sabotage, 1, 5, "extracts", "none", "--archive", "--nodes", "1");
    }

    /** It shows only if a client writes, and then reads, before a follower learns of the commit. So the links must be slow. */
    @Test
    @Tag("release:torture")
    void when_aReadUsesAnEarlierRound_then_tortureFindsAViolation() {
        assumeTrue(DelayLine.missing().isEmpty(), () -> DelayLine.missing().orElseThrow());
        assertFound("read-joins-round", 1, 8, "linearizable", "none", "--round-trip", "200", "--clients", "16");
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
        "transaction-in-halves, 1, 3, watches",
        "list-mixes-revisions, 1, 3, transactions",
        "forgotten-outcomes, 2, 3, transactions",
        "lost-events, 2, 3, watches"
    })
    void when_theServersAreSabotaged_then_theCheckForItFindsItWithoutAnyFault(
            String sabotage, int nodes, int seconds, String check) {
        assertFound(sabotage, 1, seconds, check, "none", "--nodes", String.valueOf(nodes));
    }

    /** Matches the report of a check whose name starts with {@code check}, if a listed violation contains {@code regex}. */
    private static Pattern violation(String check, String regex) {
        return Pattern.compile("(?m)^" + Pattern.quote(check) + ".* VIOLATIONS\\n( {4}.*\\n)*? {4}.*" + regex);
    }

    /** @param check how the name of the check begins that must report violations; others may do so too */
    private static void assertFound(
            String sabotage, long seed, int seconds, String check, String faults, String... options) {
        assertFound(sabotage, seed, seconds, violation(check, ""), faults, options);
    }

    /** A busy machine makes few calls in a run of some seconds, so that a longer one may be needed. */
    private static void assertFound(
            String sabotage, long seed, int seconds, Pattern wanted, String faults, String... options) {
        if (!faults.equals("none")) {
            Map<String, String> notRun =
                    FaultChoice.named(List.of(faults.split(",", -1))).notRun();
            assumeTrue(notRun.isEmpty(), notRun::toString);
        }
        Tool torture = torture(sabotage, seed, seconds, faults, options);
        boolean isFound = torture.exitCode() == VIOLATION
                && wanted.matcher(torture.output()).find();
        if (!isFound && seconds < MOST_SECONDS) {
            assertFound(sabotage, seed, 2 * seconds, wanted, faults, options);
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
