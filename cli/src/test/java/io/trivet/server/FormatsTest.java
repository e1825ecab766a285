package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Iterables;
import io.trivet.server.archive.age.Identities;
import io.trivet.server.upgrade.Formats;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.storage.Meta;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each row of {@link Formats} is what its release writes. */
class FormatsTest {
    @TempDir
    private Path directory;

    /** All rows but this build's. Each has a {@link Fixture}. */
    static List<Formats> released() {
        return Formats.ALL.subList(0, Formats.ALL.size() - 1);
    }

    @ParameterizedTest
    @MethodSource("released")
    void when_aReleaseHasWrittenFiles_then_theyHaveTheFormatsOfItsRow(Formats row) throws IOException {
        Fixture fixture = Fixture.unpack(row.release(), directory);
        int archive = Files.exists(fixture.resolve("archive")) ? segmentVersion(fixture) : 0;
        assertEquals(row, found(row.release(), fixture.resolve("node1"), fixture.resolve("backup.trivet"), archive));
    }

    /** {@code SegmentVersionTest} has the archive. */
    @Test
    void when_thisBuildWritesFiles_then_theyHaveTheFormatsOfTheLastRow() throws Exception {
        Formats row = Iterables.getLast(Formats.ALL);
        assertTrue(Files.readString(Sources.ROOT.resolve("pom.xml")).contains("\n  <version>" + row.release() + "<"));
        try (TestNode node = TestNode.settled(directory)) {
            byte[] backup = RawHttp.ask(node.port(), "GET", "/v1/snapshot", "").body();
            Path file = Files.write(directory.resolve("backup.trivet"), backup);
            assertEquals(row, found(row.release(), node.config().dataDir(), file, row.archive()));
        }
    }

    @Test
    void when_aReleaseIsTheOneBefore_then_itsLevelIsTheFloor() {
        Formats before = Iterables.getLast(released());
        assertEquals(before.level(), Level.FLOOR);
        assertEquals(before.release(), Level.FLOOR_RELEASE);
    }

    private static Formats found(String release, Path data, Path backup, int archive) throws IOException {
        int format = new ObjectMapper()
                .readTree(data.resolve("node.json").toFile())
                .get("format")
                .asInt();
        int store = number(backup, "store-format ");
        return new Formats(release, store - Meta.format(0), format, store, number(backup, BackupFile.MAGIC), archive);
    }

    /** The number in a line of a backup's head. */
    private static int number(Path backup, String prefix) throws IOException {
        try (Stream<String> lines = Files.lines(backup, StandardCharsets.ISO_8859_1)) {
            String line =
                    lines.filter(each -> each.startsWith(prefix)).findFirst().orElseThrow();
            return Integer.parseInt(line.substring(prefix.length()));
        }
    }

    private static int segmentVersion(Fixture fixture) throws IOException {
        Identities key = Identities.read(List.of(fixture.resolve("key.txt")), InputStream.nullInputStream());
        try (Stream<Path> files = Files.walk(fixture.resolve("archive"))) {
            Path segment = files.filter(file -> file.toString().endsWith(".log.age"))
                    .findFirst()
                    .orElseThrow();
            try (InputStream plain = new GZIPInputStream(key.decrypt(Files.newInputStream(segment)))) {
                plain.skipNBytes("trivet-log".length());
                return plain.read();
            }
        }
    }
}
