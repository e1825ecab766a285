package io.trivet.torture.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.archive.Archive.Point;
import io.trivet.torture.archive.Archive.Span;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GapsTest {
    @ParameterizedTest
    @CsvSource({
        "saved a snapshot at index 101, 0",
        "loaded the snapshot at index 200, 0",
        "saved a snapshot at index 100, 1",
        "saved a snapshot at index 201, 1",
        "applied index 150, 1"
    })
    void when_theArchiveHasAGap_then_onlyASnapshotWithinItExplainsIt(String line, int violations) {
        Span gap = new Span(new Point("", 0, true, 100), new Point("", 0, true, 200));
        assertEquals(
                violations,
                Gaps.unexplained(List.of(gap), List.of("INFO " + line + ", revision 7"))
                        .size());
    }
}
