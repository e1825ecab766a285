package io.trivet.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.torture.fault.choice.FaultChoice;
import io.trivet.torture.options.CommandLines;
import io.trivet.torture.options.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TortureOptionsTest {

    private static final List<String> KINDS = FaultChoice.names();

    private static Torture parse(String line) {
        return CommandLines.parse(new Torture(), line.split(" "));
    }

    @Test
    void when_nothingIsGiven_then_defaultsHold() throws Exception {
        Torture options = parse("--report /r");
        assertEquals(Duration.ofSeconds(60), options.length);
        assertEquals(3, options.nodes);
        assertEquals(KINDS, options.faults);
        assertEquals(Path.of("/r"), options.report());
    }

    @Test
    void when_everythingIsGiven_then_commandRepeatsIt() throws Exception {
        Torture options = parse(
                "--seconds 5 --seed 9 --nodes 5 --observers 2 --clients 2 --faults pause --at-once 1 --round-trip 200 --tls --tokens --etcd --archive --report /r");
        assertEquals(
                "bin/torture --seconds 5 --seed 9 --nodes 5 --observers 2 --clients 2 --faults pause --at-once 1 --round-trip 200 --tls --tokens --etcd --archive",
                options.command());
        assertEquals(List.of(), parse("--faults none --report /r").faults);
    }

    @Test
    void when_theSeedDrawsTheDistance_then_theCommandRepeatsIt_andOtherSeedsDiffer() {
        Set<Duration> roundTrips = new HashSet<>();
        for (int seed = 1; seed <= 20; seed++) {
            Torture options = parse("--distance --seed " + seed);
            assertEquals(
                    options.distance(),
                    parse(options.command().replace("bin/torture ", "")).distance());
            roundTrips.add(options.distance().roundTrip());
        }
        assertEquals(Set.of(Duration.ofMillis(1), Duration.ofMillis(20), Duration.ofMillis(60)), roundTrips);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--everything",
                "--everything --no-archive",
                "--everything --after restore",
                "--everything --after takeover",
                "--everything --upgrade-from /old --hold-level"
            })
    void when_everythingIsOn_then_thereIsAnObserverBesideThreeVoters(String line) throws Exception {
        Torture options = parse(line + " --seed 1 --faults kill,pause --report /r");
        assertEquals(List.of(true, true, true), List.of(options.tls, options.tokens, options.etcd));
        assertEquals(!line.contains("--no-archive"), options.archive);
        assertEquals(
                "bin/torture --seconds 60 --seed 1 --nodes 4 --observers 1 --clients 8 --faults kill,pause --at-once 2 "
                        + line,
                options.command());
    }

    @ParameterizedTest
    @CsvSource({"flood,flood", "'kill,',''"})
    void when_thereIsNoSuchFault_then_allAreNamed(String faults, String wrong) {
        assertEquals(
                "--faults takes none, " + String.join(", ", KINDS) + ", not " + wrong,
                assertThrows(UsageException.class, () -> parse("--faults " + faults))
                        .getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--seconds|--seconds needs a value",
                "--seconds 0|--seconds takes a number from 1 to 86400, not 0",
                "--clients many|--clients takes a number from 1 to 1000, not many",
                "--faults none,kill|--faults takes either none or kinds of faults",
                "--seconds 5 takeover|takeover must come before the options",
                "takeover --kills 101|--kills takes a number from 0 to 100, not 101",
                "takeover --tls|there is no option --tls",
                "--observers 3|--observers takes less than --nodes, so that some vote",
                "--everything --nodes 3|--everything needs at least three voters, one observer and two clients",
                "--after flood|--after takes restore, takeover, not flood",
                "--hold-level|--hold-level needs --upgrade-from, with a release of a lower level",
                "--after restore --upgrade-from old|--after and --upgrade-from exclude each other",
                "--distance --round-trip 20|--distance and --round-trip exclude each other",
                "now|there is no option now"
            })
    void when_lineIsWrong_then_oneSentenceSaysWhy(String line, String sentence) {
        assertEquals(
                sentence, assertThrows(UsageException.class, () -> parse(line)).getMessage());
    }
}
