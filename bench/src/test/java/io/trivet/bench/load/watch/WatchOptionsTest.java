package io.trivet.bench.load.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.options.CommandLines;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class WatchOptionsTest {

    @Test
    void when_optionsAreGiven_then_theyAreDescribed() {
        assertEquals(
                "trivet: 1, 100, 1000 watchers, values of 256 bytes, rounds: 5 of 10 s and 3 s before, and up to 180 s before the first",
                CommandLines.parse(new WatchCommand()).describe());
        String line = "--with etcd --watchers 7 --value-size 1000 --settle 1 --rounds 2 --seconds 3 --warm-up 4";
        assertEquals(
                "trivet, etcd: 7 watchers, values of 1,000 bytes, rounds: 2 of 3 s and 4 s before, and up to 1 s before the first",
                CommandLines.parse(new WatchCommand(), line.split(" ")).describe());
    }
}
