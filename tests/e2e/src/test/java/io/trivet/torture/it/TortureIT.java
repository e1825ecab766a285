package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.Tool;
import io.trivet.torture.workload.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Short runs of {@code bin/torture}, and a check of what they recorded. Their faults are always the same, so that a build tells of
 * the change that it builds; other seeds are for long runs.
 */
class TortureIT {

    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final Pattern MANY_TRANSACTIONS = Pattern.compile("[0-9,]{2,} transactions");

    /** With faults that every machine permits; by this seed they hit the leader. */
    @Test
    void when_processesAreKilledAndPaused_then_everyCheckHolds() throws Exception {
        torture(2, "--seconds", "6", "--faults", "kill,pause,transfer", "--tls", "--tokens", "--etcd");
    }

    /** With an observer behind a lossy line, besides three that vote. */
    @Test
    @Tag("full")
    void when_anyFaultStrikes_then_everyCheckHolds() throws Exception {
        Path history = torture(1, "--seconds", "25", "--nodes", "4", "--observers", "1")
                .resolve("history.jsonl");
        Tool checked = Tool.project(LIMIT, "bin/torture", "check", history.toString());
        assertEquals(0, checked.exitCode(), checked.output() + checked.messages());
    }

    /** With the leader's clock ahead by days, twice, while clients repeat writes. */
    @Test
    @Tag("full")
    void when_clocksJumpByDaysAndClientsHaveFaults_then_everyCheckHolds() throws Exception {
        torture(6, "--seconds", "18", "--faults", "clock-days,http2-clients");
    }

    /** Returns the folder of the report. */
    private static Path torture(long usualSeed, String... options) throws IOException {
        Seed seed = Seed.announce("TortureIT", usualSeed);
        Path report = Path.of("target", "it", "torture").toAbsolutePath();
        List<String> command = new ArrayList<>(
                List.of("bin/torture", "--seed", Long.toString(seed.value()), "--report", report.toString()));
        command.addAll(List.of(options));
        Tool run = Tool.run(LIMIT, Map.of(), command);
        System.out.println(run.output());
        assertEquals(0, run.exitCode(), run.messages());
        assertTrue(Files.readString(report.resolve("report.html")).contains("every check holds"));
        assertTrue(MANY_TRANSACTIONS.matcher(run.output()).find(), "there were hardly any transactions");

        List<String> lines = Files.readAllLines(report.resolve("history.jsonl"));
        assertTrue(lines.size() > 300, "only " + lines.size() + " operations"); // a busy machine does few
        return report;
    }
}
