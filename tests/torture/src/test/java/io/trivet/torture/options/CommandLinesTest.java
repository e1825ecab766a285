package io.trivet.torture.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

class CommandLinesTest {

    @Command(name = "bin/sample")
    static final class Sample implements ToolCommand {
        @Option(names = "--clients", paramLabel = "1..9", split = ",", description = "how many")
        List<Integer> clients = List.of(1, 2);

        @Option(names = "--workload", paramLabel = "set|get", description = "set by default")
        String workload = "set";

        @Option(names = "--seconds", paramLabel = "0..", description = "how long")
        Duration length = Duration.ofSeconds(90);

        @Override
        public int run(PrintStream out) {
            return CORRECT;
        }
    }

    private static Sample parse(String line) {
        return CommandLines.parse(new Sample(), line.split(" "));
    }

    @Test
    void when_anOptionIsGivenTwice_then_itHasItsLastValue() {
        Sample sample = parse("--clients 3,4 --seconds 1 --workload get --clients 9,1 --seconds 7");
        assertEquals(List.of(9, 1), sample.clients);
        assertEquals(Duration.ofSeconds(7), sample.length);
        assertEquals("get", sample.workload);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--clients 1,10|--clients takes a number from 1 to 9, not 10",
                "--clients 1,|'--clients takes a number from 1 to 9, not '",
                "--seconds -1|--seconds takes a number from 0 to 9223372036854775807, not -1",
                "--workload gut|--workload takes set, get, not gut",
                "--workload|--workload needs a value"
            })
    void when_valuesAreWrong_then_oneSentenceSaysWhy(String line, String sentence) {
        assertEquals(
                sentence, assertThrows(UsageException.class, () -> parse(line)).getMessage());
    }

    @Test
    void when_helpIsShown_then_eachOptionHasItsValuesAndItsDefault() {
        assertEquals(
                "Usage: bin/sample [OPTIONS] --clients 1..9[,1..9...] how many; 1,2 by default"
                        + " --workload set|get set by default --seconds 0.. how long; 90 by default ",
                CommandLines.help(new Sample()).replaceAll("\\s+", " "));
    }
}
