package io.trivet.torture.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.archive.Archive.Point;
import io.trivet.torture.archive.Archive.Span;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GapsTest {
    @ParameterizedTest
    @CsvSource({
        "saved a snapshot at index 101, 0",
        "loaded the snapshot at index 200, 0",
        "saved a snapshot at index 100, 0",
        "saved a snapshot at index 99, 1",
        "saved a snapshot at index 201, 1",
        "applied index 150, 1"
    })
    void when_theArchiveHasAGap_then_onlyASnapshotWithinItExplainsIt(String line, int violations) {
        Span gap = gap(100, 200);
        assertEquals(
                violations,
                Gaps.unexplained(List.of(gap), List.of("INFO " + line + ", revision 7"))
                        .size());
    }

    @ParameterizedTest
    @CsvSource({"150, 200, 0", "250, 200, 0", "301, 200, 2", "150, 201, 1", "250, 201, 1"})
    void when_onlyABaseLiesBetweenTwoGaps_then_oneSnapshotExplainsBoth(long snapshot, long secondFrom, int violations) {
        List<Span> gaps = List.of(gap(100, 200), gap(secondFrom, 300));
        assertEquals(
                violations,
                Gaps.unexplained(gaps, List.of("saved a snapshot at index " + snapshot))
                        .size());
    }

    @Test
    void when_onlyBasesFollowAGap_then_theLaterGapsAreUnexplained() {
        List<Span> gaps = List.of(gap(100, 200), gap(200, 300), gap(300, 400));
        assertEquals(
                List.of("the archive has a gap from index 300 to 400, where no node has a snapshot"),
                Gaps.unexplained(gaps, List.of("saved a snapshot at index 150")));
    }

    private static Span gap(long from, long to) {
        return new Span(new Point("", 0, true, from), new Point("", 0, true, to));
    }
}
