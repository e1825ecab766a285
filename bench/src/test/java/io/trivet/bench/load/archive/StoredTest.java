package io.trivet.bench.load.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class StoredTest {
    private static Stored object(int proposed, int appeared) {
        return new Stored(false, 1, true, Instant.ofEpochSecond(proposed), Instant.ofEpochSecond(appeared));
    }

    @Test
    void when_anObjectIsLate_then_itsOldestWriteHasTheWorstDelay() {
        List<Stored> objects = List.of(object(120, 125), object(110, 111), object(130, 131));
        assertEquals(Duration.ofSeconds(15), Stored.worstDelay(objects, Instant.ofEpochSecond(100)));
    }

    @Test
    void when_objectsHaveNoNewWrites_then_theyDoNotCount() {
        List<Stored> objects = List.of(object(10, 11), object(103, 104), object(101, 160));
        assertEquals(Duration.ofSeconds(4), Stored.worstDelay(objects, Instant.ofEpochSecond(100)));
    }
}
