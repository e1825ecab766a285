package io.trivet.server.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.upgrade.SegmentNames;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SegmentedLogTest {
    private static final int KIND = 2;
    private static final int MIB = 1 << 20;

    @TempDir
    private Path folder;

    /** What the log must have after any sequence of operations. */
    private final TreeMap<Long, byte[]> model = new TreeMap<>();

    private SegmentedLog log;
    private long next = 1;

    @Test
    @Tag("gate")
    void when_anythingIsDone_then_theLogHasWhatItMustHave() throws IOException {
        doAnything(500);
    }

    @Test
    @Tag("release:raft")
    void when_muchIsDone_then_theLogHasWhatItMustHave() throws IOException {
        doAnything(1_500);
    }

    private void doAnything(int steps) throws IOException {
        Random random = new Random(1);
        log = open();
        for (int step = 0; step < steps; step++) {
            long first = model.isEmpty() ? next : model.firstKey();
            int what = random.nextInt(100);
            if (what < 70) {
                append(random, first);
            } else if (what < 80) {
                long firstKept = first + random.nextInt((int) (next - first) + 2);
                log.truncatePrefix(firstKept);
                model.headMap(firstKept).clear();
                next = Math.max(next, firstKept);
            } else if (what < 82) {
                next += 1 + random.nextInt(10);
                log.restart(next);
                model.clear();
            } else if (what < 90) {
                log.close();
                log = open();
            }
            compare(log);
        }
        log.close();
    }

    /** Sometimes in place of some that the log has. */
    private void append(Random random, long first) throws IOException {
        if (random.nextInt(8) == 0 && !model.isEmpty()) {
            next = first + 1 + random.nextInt((int) (next - first));
            log.truncateSuffix(next - 1);
        }
        List<LogRecord> records = new ArrayList<>();
        for (int count = 1 + random.nextInt(5); count > 0; count--) {
            int most = random.nextInt(10) > 0 ? 600 : random.nextInt(20) > 0 ? MIB : 20 * MIB;
            byte[] data = new byte[random.nextInt(most)];
            random.nextBytes(data);
            records.add(new LogRecord(next++, KIND, data));
        }
        log.append(records);
        model.tailMap(records.get(0).index()).clear();
        records.forEach(record -> model.put(record.index(), record.data()));
    }

    private void compare(SegmentedLog found) throws IOException {
        assertEquals(next - 1, found.lastIndex());
        assertEquals(model.isEmpty() ? next : model.firstKey(), found.firstIndex());
        if (!model.isEmpty()) {
            for (long index : new long[] {model.firstKey(), (model.firstKey() + next) / 2, next - 1}) {
                assertArrayEquals(model.get(index), found.read(index));
            }
        }
        assertEquals(null, found.read(next));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void when_appendsAreLong_then_eachByteIsWrittenOnce() throws IOException {
        int appends = 40;
        try (SegmentedLog made = open()) {
            long before = writtenByThisThread();
            for (int index = 1; index <= appends; index++) {
                made.append(List.of(record(index, MIB / 4)));
            }
            assertEquals(1, (writtenByThisThread() - before) / (appends * MIB / 4.0), 0.01);
        }
    }

    private static long writtenByThisThread() throws IOException {
        return Long.parseLong(
                Files.readAllLines(Path.of("/proc/thread-self/io")).get(1).replace("wchar: ", ""));
    }

    @Test
    void when_theBeginningIsForgotten_then_itsFilesAreDeleted() throws IOException {
        try (SegmentedLog full = open()) {
            for (long index = 1; index <= 40; index++) {
                full.append(List.of(record(index, MIB)));
            }
            int files = Disk.list(folder).size();
            assertTrue(files >= 5, files + " files");
            full.truncatePrefix(38);
            assertTrue(Disk.list(folder).size() <= 2, Disk.list(folder).toString());
        }
        try (SegmentedLog again = open()) {
            assertEquals(40, again.lastIndex());
            assertArrayEquals(record(38, MIB).data(), again.read(38));
        }
    }

    /** A write of more than a file's usual size leaves no room for the note of what is forgotten: that begins the next file. */
    @Test
    void when_aNoteBeginsAFile_then_theLogIsOpenedAllTheSame() throws IOException {
        try (SegmentedLog wide = withThree()) {
            wide.append(List.of(record(4, 9 * MIB)));
            wide.truncatePrefix(4);
            wide.append(List.of(record(5, 100)));
            wide.truncatePrefix(5);
        }
        assertEquals(List.of(folder.resolve("0000000003.segment")), Disk.list(folder));
        try (SegmentedLog found = open()) {
            assertEquals(5, found.firstIndex());
            assertEquals(5, found.lastIndex());
        }
    }

    /** It may have left a part of itself, which nothing must be written over. */
    @Test
    void when_aWriteHasFailed_then_nothingIsWrittenAnyMore() throws IOException {
        withThree().close();
        try (SegmentedLog full = SegmentedLog.forReading(folder)) {
            assertThrows(NonWritableChannelException.class, () -> full.append(List.of(record(4, 1))));
            IOException refused = assertThrows(IOException.class, () -> full.truncatePrefix(2));
            assertTrue(refused.getMessage().contains("has failed before"), refused.getMessage());
        }
    }

    @Test
    void when_askedForTheBytesBehindAnIndex_then_theyAreThoseOfItsRecords() throws IOException {
        try (SegmentedLog three = withThree()) {
            assertEquals(3 * Header.recordBytes(300), three.bytesFrom(1));
            assertEquals(Header.recordBytes(300), three.bytesFrom(3));
            assertEquals(0, three.bytesFrom(4));
            three.restart(10);
            assertEquals(0, three.bytesFrom(5), "there are none");
        }
    }

    @Test
    void when_indexesWouldHaveAGap_then_nothingIsWritten() throws IOException {
        try (SegmentedLog three = withThree()) {
            assertThrows(IllegalArgumentException.class, () -> three.append(List.of(record(5, 10))));
            assertThrows(IllegalArgumentException.class, () -> three.append(List.of(record(4, 10), record(6, 10))));
            assertEquals(3, three.lastIndex());
        }
    }

    /** A disk writes whole sectors, in any order: each set of those that the last write took may be missing. */
    @Test
    void when_powerFailsDuringAWrite_then_whatWasThereBeforeIsLeft() throws IOException {
        Path file = file();
        withThree().close();
        byte[] before = shortened();
        try (SegmentedLog last = open()) {
            last.append(List.of(record(4, 700), record(5, 20), record(6, 900)));
        }
        byte[] after = shortened();
        List<Integer> sectors = new ArrayList<>();
        for (int sector = 0; sector < after.length / 512; sector++) {
            if (!Arrays.equals(before, sector * 512, sector * 512 + 512, after, sector * 512, sector * 512 + 512)) {
                sectors.add(sector);
            }
        }
        assertTrue(sectors.size() >= 4, sectors.toString());
        for (int missing = 1; missing < 1 << sectors.size(); missing++) {
            byte[] torn = after.clone();
            for (int i = 0; i < sectors.size(); i++) {
                if ((missing >> i & 1) == 1) {
                    System.arraycopy(before, sectors.get(i) * 512, torn, sectors.get(i) * 512, 512);
                }
            }
            Files.write(file, torn);
            try (SegmentedLog found = open()) {
                assertTrue(found.lastIndex() >= 3 && found.lastIndex() < 6, "sectors " + missing);
                assertArrayEquals(record(3, 300).data(), found.read(3));
                found.append(List.of(record(found.lastIndex() + 1, 5)));
            }
            open().close(); // nothing of the torn write is in the way
        }
    }

    /** Zeros are on disk before a record takes their place, so a file that is shorter was not left by a crash. */
    @Test
    @Tag("gate")
    void when_theFileWasCut_then_theLogIsRefused() throws IOException {
        withThree().close();
        byte[] whole = Files.readAllBytes(file());
        int end = 3 * Header.recordBytes(300);
        for (int length = 1; length <= end; length++) {
            Files.write(file(), Arrays.copyOf(whole, length));
            assertThrows(IOException.class, () -> open().close(), length + " bytes");
        }
        Files.write(file(), Arrays.copyOf(whole, end + 1));
        try (SegmentedLog found = open()) {
            assertEquals(3, found.lastIndex());
        }
    }

    @Test
    void when_aBitFlips_then_theLogIsRefused() throws IOException {
        withThree().close();
        byte[] whole = shortened();
        int end = 3 * Header.recordBytes(300);
        for (int at = 0; at < end; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= (byte) (1 << at % 8);
            Files.write(file(), damaged);
            IOException refused = assertThrows(IOException.class, () -> open().close(), "byte " + at);
            assertTrue(refused.getMessage().contains("0000000001.segment is damaged at byte"), refused.getMessage());
        }
    }

    /** Also where zeros are left, as of a write that was torn: what was written later shows that it was not. */
    @Test
    void when_sectorsAreLostInTheMiddle_then_theLogIsRefused() throws IOException {
        try (SegmentedLog ten = open()) {
            for (int index = 1; index <= 10; index++) {
                ten.append(List.of(record(index, 600)));
            }
        }
        byte[] whole = Files.readAllBytes(file());
        for (int sector = 0; sector < 10; sector++) {
            byte[] damaged = whole.clone();
            Arrays.fill(damaged, sector * 512, sector * 512 + 512, (byte) 0);
            Files.write(file(), damaged);
            assertThrows(IOException.class, () -> open().close(), "sector " + sector);
        }
    }

    /** But not the newest: a log that was killed when it had just made a file is no different. */
    @Test
    void when_aFileIsMissingOrEmpty_then_theLogIsRefused() throws IOException {
        try (SegmentedLog full = open()) {
            for (long index = 1; index <= 30; index++) {
                full.append(List.of(record(index, MIB)));
            }
            full.truncatePrefix(10);
        }
        List<Path> files = Disk.list(folder);
        assertTrue(files.size() >= 3, files.toString());
        for (Path file : files.subList(0, files.size() - 1)) {
            byte[] bytes = Files.readAllBytes(file);
            Files.delete(file);
            assertThrows(IOException.class, () -> open().close(), "without " + file);
            Files.createFile(file);
            assertThrows(IOException.class, () -> open().close(), "with nothing in " + file);
            Files.write(file, bytes);
        }
        open().close();
    }

    /** The folder is synced once for all files that are deleted: after a crash any of them may be back. */
    @Test
    void when_aDeletedFileIsBack_then_itDoesNotCount() throws IOException {
        try (SegmentedLog full = open()) {
            for (long index = 1; index <= 30; index++) {
                full.append(List.of(record(index, MIB)));
            }
            Path first = folder.resolve("0000000001.segment");
            byte[] bytes = Files.readAllBytes(first);
            full.truncatePrefix(20);
            assertFalse(Files.exists(first));
            Files.write(first, bytes);
        }
        try (SegmentedLog found = open()) {
            assertEquals(20, found.firstIndex());
            assertEquals(30, found.lastIndex());
        }
        assertFalse(Files.exists(folder.resolve("0000000001.segment")));
    }

    @Test
    void when_aLogIsOpenedForReading_then_itsFilesStayAsTheyAre() throws IOException {
        assertFalse(SegmentedLog.exists(folder));
        withThree().close();
        assertTrue(SegmentedLog.exists(folder));
        try (SegmentedLog four = open()) {
            four.append(List.of(record(4, 2_000)));
        }
        byte[] torn = Files.readAllBytes(file());
        Arrays.fill(torn, 1_536, 2_048, (byte) 0);
        Files.write(file(), torn);
        try (SegmentedLog read = SegmentedLog.forReading(folder)) {
            assertEquals(3, read.lastIndex());
            assertArrayEquals(record(3, 300).data(), read.read(3));
            assertThrows(NonWritableChannelException.class, () -> read.append(List.of(record(4, 1))));
        }
        assertArrayEquals(torn, Files.readAllBytes(file()));
    }

    /** As the first release named them where the default locale has such digits. */
    private void nameInArabic(int... numbers) throws IOException {
        for (int number : numbers) {
            String name = String.format(Locale.forLanguageTag("ar-EG"), "%010d.segment", number);
            assertEquals('\u0660', name.charAt(0));
            Files.move(folder.resolve(SegmentFiles.name(number)), folder.resolve(name));
        }
    }

    /** Writes records of 1 MiB, of which a file has seven. */
    private void fill(long first, long last) throws IOException {
        try (SegmentedLog full = open()) {
            for (long index = first; index <= last; index++) {
                full.append(List.of(record(index, MIB)));
            }
        }
    }

    private List<String> names() throws IOException {
        return Disk.list(folder).stream()
                .map(file -> file.getFileName().toString())
                .toList();
    }

    /** Whichever of them were renamed before a crash. */
    @Test
    @Tag("gate")
    void when_filesHaveOtherDigits_then_theyAreReadAndRenamed() throws IOException {
        fill(1, 30);
        List<String> names = names();
        assertEquals(5, names.size());
        for (int[] others : new int[][] {{1, 2, 3, 4, 5}, {3, 4, 5}, {5}}) {
            nameInArabic(others);
            List<String> before = names();
            try (SegmentedLog read = SegmentedLog.forReading(folder)) {
                assertEquals(30, read.lastIndex());
                assertArrayEquals(record(30, MIB).data(), read.read(30));
            }
            assertEquals(before, names());
            assertTrue(SegmentedLog.exists(folder));
            try (SegmentedLog found = upgraded()) {
                assertEquals(1, found.firstIndex());
                assertEquals(30, found.lastIndex());
            }
            assertEquals(names, names());
        }
    }

    /** A build that did not find the log made the first file of a new one, and refused to start. */
    @Test
    void when_aFileWithoutRecordsHasTheRightName_then_theOtherIsTheLogs() throws IOException {
        fill(1, 20);
        nameInArabic(1, 2, 3);
        Files.write(file(), new byte[MIB]);
        try (SegmentedLog found = upgraded()) {
            assertEquals(20, found.lastIndex());
        }
        assertEquals(3, names().size());
    }

    /** The note that says where the log begins is in the newest file, which a crash has kept from being renamed. */
    @Test
    void when_theBeginningIsNotedInAFileWithOtherDigits_then_theLogIsWhole() throws IOException {
        fill(1, 20);
        try (SegmentedLog full = open()) {
            full.truncatePrefix(10);
        }
        nameInArabic(3);
        try (SegmentedLog found = upgraded()) {
            assertEquals(10, found.firstIndex());
            assertEquals(20, found.lastIndex());
        }
    }

    @Test
    @Tag("gate")
    void when_theLogHasGoneOnWithoutFilesWithOtherDigits_then_theyAreSetAside() throws IOException {
        fill(1, 21);
        nameInArabic(2, 3);
        Path aside = Files.createDirectory(folder.resolve("aside"));
        for (Path file : Disk.list(folder).subList(1, 4)) {
            if (SegmentFiles.isSegment(file)) {
                Files.move(file, aside.resolve(file.getFileName()));
            }
        }
        fill(8, 14); // what the earlier build did
        for (Path file : Disk.list(aside)) {
            Files.move(file, folder.resolve(file.getFileName()));
        }
        Files.delete(aside);
        try (SegmentedLog read = SegmentedLog.forReading(folder)) {
            assertEquals(14, read.lastIndex());
        }
        try (SegmentedLog found = upgraded()) {
            assertEquals(14, found.lastIndex());
        }
        List<String> log = List.of("0000000001.segment", "0000000002.segment");
        List<String> unused = List.of("0000000002.segment.unused", "0000000003.segment.unused");
        assertEquals(Stream.of(log, unused).flatMap(List::stream).sorted().toList(), names());
    }

    private SegmentedLog upgraded() throws IOException {
        SegmentNames.rename(folder);
        return open();
    }

    private SegmentedLog withThree() throws IOException {
        SegmentedLog made = open();
        for (int index = 1; index <= 3; index++) {
            made.append(List.of(record(index, 300)));
        }
        return made;
    }

    private SegmentedLog open() throws IOException {
        return SegmentedLog.open(folder, (index, kind, data) -> {});
    }

    /** The file with fewer zeros behind its records, for tests that write and read it very often. */
    private byte[] shortened() throws IOException {
        return Arrays.copyOf(Files.readAllBytes(file()), 8 << 10);
    }

    private Path file() {
        return folder.resolve("0000000001.segment");
    }

    /** Without zeros. */
    private static LogRecord record(long index, int length) {
        byte[] data = new byte[length];
        Arrays.fill(data, (byte) index);
        return new LogRecord(index, KIND, data);
    }
}
