package io.trivet.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.torture.options.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TortureOptionsTest {

    private static final List<String> KINDS = List.of("kill", "pause");

    private static TortureOptions parse(String line) throws UsageException {
        return TortureOptions.parse(line.isEmpty() ? List.of() : List.of(line.split(" ")), KINDS);
    }

    @Test
    void when_nothingIsGiven_then_defaultsHold() throws Exception {
        TortureOptions options = parse("--report /r");
        assertEquals(Duration.ofSeconds(60), options.length());
        assertEquals(3, options.nodes());
        assertEquals(KINDS, options.faults());
        assertEquals(Path.of("/r"), options.report());
    }

    @Test
    void when_everythingIsGiven_then_commandRepeatsIt() throws Exception {
        TortureOptions options = parse(
                "--seconds 5 --seed 9 --nodes 5 --observers 2 --clients 2 --faults pause --at-once 1 --tls --tokens --etcd --report /r");
        assertEquals(
                "bin/torture --seconds 5 --seed 9 --nodes 5 --observers 2 --clients 2 --faults pause --at-once 1 --tls --tokens --etcd",
                options.command());
        assertEquals(List.of(), parse("--faults none --report /r").faults());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--everything", "--everything --after restore", "--everything --upgrade-from /old --hold-level"})
    void when_everythingIsOn_then_thereIsAnObserverBesideThreeVoters(String line) throws Exception {
        TortureOptions options = parse(line + " --seed 1 --report /r");
        assertEquals(List.of(true, true, true), List.of(options.tls(), options.tokens(), options.etcd()));
        assertEquals(
                "bin/torture --seconds 60 --seed 1 --nodes 4 --observers 1 --clients 8 --faults kill,pause --at-once 2 "
                        + line,
                options.command());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--seconds|--seconds needs a value",
                "--seconds 0|--seconds takes a number from 1 to 86400, not 0",
                "--clients many|--clients takes a number from 1 to 1000, not many",
                "--faults flood|there is no fault flood; there are none, kill, pause",
                "--faults kill,|there is no fault ; there are none, kill, pause",
                "--observers 3|--observers takes less than --nodes, so that some vote",
                "--everything --nodes 3|--everything needs at least three voters, one observer and two clients",
                "--after flood|--after takes restore, takeover, not flood",
                "--hold-level|--hold-level needs --upgrade-from, with a release of a lower level",
                "--after restore --upgrade-from old|--after and --upgrade-from exclude each other",
                "now|there is no option now"
            })
    void when_lineIsWrong_then_oneSentenceSaysWhy(String line, String sentence) {
        assertEquals(
                sentence, assertThrows(UsageException.class, () -> parse(line)).getMessage());
    }
}
