package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class RepeatFilterTest {
    @Test
    void when_reasonsTakeTurns_then_eachIsLoggedOnce() {
        RepeatFilter log = new RepeatFilter();
        assertEquals(
                List.of("waits for b: timed out", "waits for b: no route"),
                List.of(
                                "waits for b: timed out",
                                "waits for b: timed out",
                                "waits for b: no route",
                                "waits for b: timed out",
                                "waits for b: no route")
                        .stream()
                        .filter(log::isNew)
                        .toList());
    }

    @Test
    void when_subjectChanges_then_lineIsLoggedAgain() {
        RepeatFilter log = new RepeatFilter();
        List<String> lines = List.of("waits for a and b: timed out", "waits for b", "waits for a and b: timed out");
        assertEquals(lines, lines.stream().filter(log::isNew).toList());
    }
}
