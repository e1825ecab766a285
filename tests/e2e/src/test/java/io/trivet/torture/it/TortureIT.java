package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.statemachine.command.Level;
import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.choice.FaultChoice;
import io.trivet.torture.workload.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs of {@code bin/torture}, and a check of what they recorded. The short ones always have the same faults, so that a build tells of
 * the change that it builds. Those of the long ones follow the commit.
 */
@Order(1) // takes long: begun last, it would run alone in the end
class TortureIT {

    private static final Duration LIMIT = Duration.ofMinutes(30);
    private static final Pattern MANY_TRANSACTIONS = Pattern.compile("[0-9,]{2,} transactions");

    /** With faults that every machine permits; by this seed they hit the leader. The archive would take too long here. */
    @Test
    @Tag("gate:torture")
    void when_everythingIsOnAndProcessesAreKilledAndPaused_then_everyCheckHolds() throws Exception {
        Seed seed = Seed.announce("TortureIT", 2);
        torture(
                seed,
                "--seconds",
                "6",
                "--clients",
                "4",
                "--faults",
                "kill,pause,transfer",
                "--everything",
                "--no-archive");
    }

    /** These faults compact no log, so the archive may have no gap. */
    @Test
    @Tag("release:backup")
    void when_theClusterIsArchivedDuringFaults_then_extractsHaveItsDigests() throws Exception {
        Path report = torture(
                Seed.ofCommit("TortureIT"),
                "--seconds",
                "25",
                "--clients",
                "4",
                "--faults",
                "kill,kill-all,pause,transfer",
                "--tls",
                "--tokens",
                "--archive");
        String summary = Files.readString(report.resolve("summary.txt"));
        assertTrue(summary.contains("--at=") || summary.contains("--revision="), "no earlier digest was compared");
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore", "takeover"})
    @Tag("release:torture")
    void when_theClusterSucceedsAnother_then_everyCheckHolds(String after) throws Exception {
        tortureWithEverything("--after", after);
    }

    /** If the last release has a lower level, that is held: data is stored in its format, until the level rises under load. */
    @Test
    @Tag("release:upgrades")
    void when_theLastReleaseIsUpgradedUnderLoad_then_everyCheckHolds() throws Exception {
        String directory = Release.LAST.build().directory().toString();
        if (Level.FLOOR < Level.NEWEST) {
            tortureWithEverything("--upgrade-from", directory, "--hold-level");
        } else {
            tortureWithEverything("--upgrade-from", directory);
        }
    }

    /** Without TLS. The run with all faults empties a disk with TLS. */
    @Test
    @Tag("release:torture")
    void when_disksAreEmptied_then_theirNodesRejoin_andEveryCheckHolds() throws Exception {
        torture(
                Seed.ofCommit("TortureIT"),
                "--seconds",
                "60",
                "--clients",
                "4",
                "--faults",
                "empty-disk,pause",
                "--tokens");
    }

    /** A read then needs the confirmations of two other voters. */
    @Test
    @Tag("release:torture")
    void when_fiveVotersArePartitioned_then_everyCheckHolds() throws Exception {
        torture(
                Seed.ofCommit("TortureIT"),
                "--nodes",
                "5",
                "--seconds",
                "60",
                "--faults",
                "partition,pause,transfer",
                "--etcd");
    }

    /** Each node has several clients, so that entries, forwarded writes and read rounds overlap. */
    @Test
    @Tag("release:torture")
    void when_nodesAreDistantAndDisksSlow_then_everyCheckHolds() throws Exception {
        assumeTrue(DelayLine.missing().isEmpty(), () -> DelayLine.missing().orElseThrow());
        torture(
                Seed.ofCommit("TortureIT"),
                "--distance",
                "--clients",
                "24",
                "--seconds",
                "40",
                "--faults",
                "kill,pause,transfer,partition,one-way,power-loss");
    }

    /** With four nodes, a member comes and goes beside one voter, or beside three of which one is down. */
    @Test
    @Tag("release:torture")
    void when_changesOfMembersOverlapOnSlowLinks_then_everyCheckHolds() throws Exception {
        assumeTrue(DelayLine.missing().isEmpty(), () -> DelayLine.missing().orElseThrow());
        torture(
                Seed.ofCommit("TortureIT"),
                "--nodes",
                "4",
                "--seconds",
                "60",
                "--round-trip",
                "200",
                "--faults",
                "members-overlap");
    }

    /** With an observer behind a lossy line, besides three that vote. Faults for which the plan has no time follow it. */
    @Test
    @Tag("release:torture")
    void when_anyFaultStrikes_then_everyCheckHolds() throws Exception {
        Path history = torture(Seed.ofCommit("TortureIT"), "--seconds", "60", "--everything")
                .resolve("history.jsonl");
        Tool checked = Tool.project(LIMIT, "bin/torture", "check", history.toString());
        assertEquals(0, checked.exitCode(), checked.output() + checked.messages());
        Map<String, String> notRun = FaultChoice.all().notRun();
        assumeTrue(notRun.isEmpty(), () -> "this machine does not permit all faults: " + notRun);
    }

    /** With the leader's clock ahead by days, twice, while clients repeat writes. */
    @Test
    @Tag("release:torture")
    void when_clocksJumpByDaysAndClientsHaveFaults_then_everyCheckHolds() throws Exception {
        torture(Seed.announce("TortureIT", 6), "--seconds", "18", "--faults", "clock-days,http2-clients");
    }

    /** Alone and under full load: only then does the other node fall behind so far that it needs the corrupt leader's snapshot. */
    @Test
    @Tag("release:repair")
    void when_aCorruptNodeLeads_then_everyCheckHolds() throws Exception {
        torture(Seed.announce("TortureIT", 1), "--seconds", "23", "--faults", "bitflip-lead");
    }

    private static void tortureWithEverything(String... prelude) throws IOException {
        List<String> options = new ArrayList<>(List.of(prelude));
        options.addAll(List.of("--seconds", "8", "--faults", "kill,kill-all,transfer,members"));
        torture(Seed.ofCommit("TortureIT"), options.toArray(String[]::new));
    }

    /** Returns the folder of the report. */
    private static Path torture(Seed seed, String... options) throws IOException {
        Path report = Path.of("target", "it", "torture").toAbsolutePath();
        List<String> command = new ArrayList<>(
                List.of("bin/torture", "--seed", Long.toString(seed.value()), "--report", report.toString()));
        command.addAll(List.of(options));
        Tool run = Tool.run(LIMIT, Map.of(), command);
        System.out.println(run.output());
        assertEquals(0, run.exitCode(), run.messages());
        assertTrue(Files.readString(report.resolve("report.html")).contains("every check holds"));
        assertEquals(List.of(), missingFaults(command, run.output()), "faults that did not strike");
        assertTrue(MANY_TRANSACTIONS.matcher(run.output()).find(), "there were hardly any transactions");

        List<String> lines = Files.readAllLines(report.resolve("history.jsonl"));
        assertTrue(lines.size() > 300, "only " + lines.size() + " operations"); // a busy machine does few
        return report;
    }

    /** The faults that were asked for, and that the table at the end does not count. It counts none that was skipped. */
    private static List<String> missingFaults(List<String> command, String output) {
        int option = command.indexOf("--faults");
        FaultChoice asked = option < 0
                ? FaultChoice.all()
                : FaultChoice.named(List.of(command.get(option + 1).split(",", -1)));
        return asked.possible().stream()
                .map(Fault::name)
                .filter(name -> output.lines().noneMatch(line -> line.matches(name + " +[1-9][0-9,]*")))
                .toList();
    }
}
