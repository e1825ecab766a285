package io.trivet.server.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SalvagedLogTest {
    private static final int RECORDS = 12;

    @TempDir
    private Path folder;

    private static byte[] data(long index, String version) {
        return (version + " record " + index).getBytes(StandardCharsets.US_ASCII);
    }

    private void append(long from, long to, String version) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(folder, (index, kind, data) -> {})) {
            for (long index = from; index <= to; index++) {
                log.append(List.of(new LogRecord(index, 1, data(index, version))));
            }
        }
    }

    private Path file() {
        return folder.resolve(SegmentFiles.name(1));
    }

    private void flip(int position) throws IOException {
        byte[] bytes = Files.readAllBytes(file());
        bytes[position] ^= 4;
        Files.write(file(), bytes);
    }

    private int positionOf(long index, String version) throws IOException {
        return Files.readString(file(), StandardCharsets.ISO_8859_1).indexOf(version + " record " + index);
    }

    @Test
    @Tag("gate")
    void when_anyByteIsDamaged_then_theScrubFindsItAndTheOtherRecordsAreSalvaged() throws IOException {
        append(1, RECORDS, "one");
        int lastStart = positionOf(RECORDS, "one") - Header.BYTES;
        int end = positionOf(RECORDS, "one") + data(RECORDS, "one").length;
        byte[] sound = Files.readAllBytes(file());
        try (SegmentedLog running = SegmentedLog.forReading(folder)) {
            running.scrub(file());
            for (int position = 0; position < end; position++) {
                flip(position);
                try (SalvagedLog log = SalvagedLog.open(folder)) {
                    int missing = 0;
                    for (long index = 1; index <= RECORDS; index++) {
                        byte[] record = log.read(index);
                        missing += record == null ? 1 : 0;
                        assertTrue(record == null || Arrays.equals(data(index, "one"), record));
                    }
                    assertTrue(missing <= 1, "byte " + position);
                    assertEquals(position < lastStart, log.hasEnd(), "byte " + position);
                    if (missing > 0) { // otherwise it is padding
                        assertThrows(CorruptLogException.class, () -> running.scrub(file()), "byte " + position);
                    }
                }
                Files.write(file(), sound);
            }
        }
    }

    @Test
    void when_theDamageHasReplacedEarlierRecords_then_theyDoNotSeemToLeadToTheLaterOnes() throws IOException {
        append(1, 5, "old");
        append(5, 7, "new");
        flip(positionOf(5, "new"));

        try (SalvagedLog log = SalvagedLog.open(folder)) {
            assertEquals(4, log.read(1, 1 << 20).size());
            assertNull(log.read(5));
            assertArrayEquals(data(6, "new"), log.read(6));
            assertEquals(7, log.lastIndex());
            assertTrue(log.hasEnd());
        }
    }

    @Test
    void when_theFileIsCutOrGone_then_theEndIsUnknown() throws IOException {
        append(1, 5, "one");
        try (SegmentedLog running = SegmentedLog.forReading(folder)) {
            Files.write(file(), Arrays.copyOf(Files.readAllBytes(file()), positionOf(4, "one") - Header.BYTES));
            try (SalvagedLog log = SalvagedLog.open(folder)) {
                assertEquals(3, log.lastIndex());
                assertFalse(log.hasEnd());
            }
            assertThrows(CorruptLogException.class, () -> running.scrub(file()));

            Files.delete(file());
            try (SalvagedLog log = SalvagedLog.open(folder)) {
                assertFalse(log.hasEnd());
            }
            assertThrows(CorruptLogException.class, () -> running.scrub(file()));
        }
    }

    @Test
    void when_aRunningLogHasADamagedRecord_then_itStillGivesThoseBeforeIt() throws IOException {
        append(1, 5, "one");
        try (SegmentedLog running = SegmentedLog.forReading(folder)) {
            flip(positionOf(4, "one"));
            assertEquals(3, running.read(1, 1 << 20).size());
        }
    }
}
