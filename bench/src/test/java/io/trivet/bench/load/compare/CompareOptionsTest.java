package io.trivet.bench.load.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.options.CommandLines;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class CompareOptionsTest {

    @Test
    void when_nothingIsSaid_then_defaultsApply() {
        assertEquals(
                "trivet: set, get, mixed by 64 clients, 100,000 keys, values of 256 bytes,"
                        + " rounds: 5 of 10 s after 3 s, and up to 180 s before the first",
                CommandLines.parse(new CompareCommand()).describe());
    }

    @Test
    void when_optionsAreGiven_then_theyAreDescribed() {
        CompareCommand options = CommandLines.parse(
                new CompareCommand(),
                "--with zookeeper --with etcd --workloads cas --clients 1,8 --settle 120 --rounds 2 --seconds 4 --warm-up 0"
                        .split(" "));
        assertEquals(
                "trivet, etcd, zookeeper: cas by 1, 8 clients, 100,000 keys, values of 256 bytes,"
                        + " rounds: 2 of 4 s after 0 s, and up to 120 s before the first",
                options.describe());
    }
}
