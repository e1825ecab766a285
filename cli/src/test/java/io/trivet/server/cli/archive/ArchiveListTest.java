package io.trivet.server.cli.archive;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code archive list} reads only names. */
class ArchiveListTest {
    private Commands commands;

    @BeforeEach
    void archive(@TempDir Path directory) throws IOException {
        commands = new Commands(directory);
        object(10, 10, true);
        object(10, 20, false);
        object(30, 30, true);
        object(40, 50, true);
    }

    private void object(long after, long index, boolean isExact) throws IOException {
        Point end = new Point(new Stamp(index, 1, 0), 2 * index, isExact, Instant.ofEpochSecond(index));
        Path file = commands.archive.resolve(ObjectName.ofSegment(new TimelineId("shop", "abc", 1), after, end, true)
                .toString());
        Files.createDirectories(file.getParent());
        Files.write(file, new byte[512]);
    }

    @Test
    void when_aTimelineHasGaps_then_theyAreBetweenItsRanges() throws IOException {
        String listed = commands.run("list")
                .expect(0)
                .out()
                .replaceFirst("\\d+d \\d+h", "AGE")
                .replace("1970-01-01T00:00:", "");

        assertEquals("""
                timeline shop/abc-1: 2.0 KiB, 2 bases, last write AGE ago
                  restorable: 10.000Z (revision 20) to 20.000Z (revision at most 40)
                  gap: the log after index 20 is missing, so nothing can be restored after 20.000Z (revision at most 40) \
                and before 30.000Z (revision 60)
                  restorable: 30.000Z (revision 60) to 30.000Z (revision 60)
                  gap: the log after index 30 is missing, so nothing can be restored after 30.000Z (revision 60), \
                although later segments reach 50.000Z (revision 100)
                """, listed);
    }

    @Test
    void when_jsonIsAskedFor_then_itHasTheSamePoints() throws IOException {
        JsonNode timeline = new ObjectMapper()
                .readTree(commands.run("list --json").expect(0).out())
                .at("/timelines/0");

        assertEquals("shop/abc-1", timeline.get("id").asText());
        assertEquals(
                "{\"time\":\"1970-01-01T00:00:20.000Z\",\"revision\":40,\"exact\":false,\"index\":20}",
                timeline.at("/ranges/0/to").toString());
        assertEquals(2, timeline.get("gaps").size());
        assertEquals(50, timeline.at("/end/index").asLong());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "archive/shop", "archive/shop/abc-1", "archive/shop/abc-1/base", "archive/shop/abc-1/log/"})
    void when_theUrlIsAboveOrInsideTheArchive_then_itsRootIsNamed(String path) {
        trivet("archive", "list", commands.directory + "/" + path).expect(2, "; use " + commands.archive + "\n");
    }

    @Test
    void when_thereIsNoArchive_then_theMessageSaysSo() throws IOException {
        Path empty = Files.createDirectory(commands.directory.resolve("empty"));

        trivet("archive", "list", empty.toString()).expect(8, "there is no archive at " + empty);
    }
}
