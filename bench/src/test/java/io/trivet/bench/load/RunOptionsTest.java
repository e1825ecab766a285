package io.trivet.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.torture.options.CommandLines;
import io.trivet.torture.options.UsageException;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("gate")
class RunOptionsTest {

    private static RunCommand parse(String line) {
        return CommandLines.parse(new RunCommand(), line.isEmpty() ? new String[0] : line.split(" "));
    }

    @Test
    void when_nothingIsGiven_then_defaultsHold() {
        assertEquals(
                "mixed, 64 clients, 100,000 keys, values of 256 bytes, 30 s",
                parse("").describe());
    }

    @Test
    void when_everythingIsGiven_then_itIsTaken() {
        RunCommand options = parse("--workload cas --clients 2 --value-size 8 --keys 5 --seconds 3 --warm-up 0"
                + " --rate 700 --consistency stale --endpoints http://a:1,https://b:2 --report /r");
        assertEquals(List.of(URI.create("http://a:1"), URI.create("https://b:2")), options.endpoints);
        assertEquals(
                "cas (stale), 2 clients at 700 calls a second, 5 keys, values of 8 bytes, 3 s", options.describe());
    }

    @Test
    void when_nodesSpeakTls_then_theReportSaysSo() {
        assertEquals(
                "get over TLS, 64 clients, 100,000 keys, values of 256 bytes, 30 s",
                parse("--workload get --tls").describe());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--workload scan|--workload takes set, get, mixed, cas, list, txn, not scan",
                "--value-size 7|--value-size takes a number from 8 to 1048576, not 7",
                "--consistency eventual|--consistency takes linearizable, stale, not eventual",
                "--endpoints localhost:1|--endpoints takes addresses such as http://127.0.0.1:8001, not localhost:1",
                "--endpoints http://a|--endpoints takes addresses such as http://127.0.0.1:8001, not http://a",
                "--tls --endpoints http://a:1|--tls is for a cluster of its own, not for --endpoints",
                "--endpoints http://a:1,|--endpoints has an empty value in its list",
                "--threads 3|there is no option --threads"
            })
    void when_lineIsWrong_then_oneSentenceSaysWhy(String line, String sentence) {
        assertEquals(
                sentence, assertThrows(UsageException.class, () -> parse(line)).getMessage());
    }
}
