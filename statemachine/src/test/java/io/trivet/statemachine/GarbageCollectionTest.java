package io.trivet.statemachine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.storage.GarbageCollector.Urgency;
import io.trivet.statemachine.storage.ImmutableFiles;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk space of deleted long values comes back, and the other values are written few times for that. */
class GarbageCollectionTest {
    private static final int VALUE_BYTES = 4_000;
    private static final int WRITE_BUFFER = 256 << 10;

    /** Those of one blob file. */
    private static final int KEYS_A_FILE = 40;

    @TempDir
    Path folder;

    @AutoClose
    private Store store;

    private long index;

    @BeforeEach
    void create() {
        open();
        apply(new Command.RaiseLevel(Level.NEWEST));
    }

    private void open() {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, WRITE_BUFFER));
    }

    @Test
    void when_fewValuesOfSomeFilesAreLeft_then_onlyTheseAreWrittenAgain() throws Exception {
        fill(0, 5);
        Set<Path> untouched = blobFiles();
        fill(5, 10);
        delete(key -> key >= 5 * KEYS_A_FILE && key % 10 != 0, 10);
        byte[] digest = store.view(StoreView::digest);
        collect(Urgency.NORMAL);
        assertTrue(blobFiles().containsAll(untouched));
        assertTrue(blobBytes() < store.keys() * VALUE_BYTES + WRITE_BUFFER, "taken: " + blobBytes());
        assertArrayEquals(digest, store.view(StoreView::digest));
    }

    @Test
    void when_littleIsDeleted_then_itsSpaceComesBackOnlyIfThereIsNone() throws Exception {
        fill(0, 5);
        Set<Path> files = blobFiles();
        delete(key -> key % 20 == 0, 5);
        collect(Urgency.NORMAL);
        collect(Urgency.HIGH);
        assertEquals(files, blobFiles());
        collect(Urgency.HIGHEST);
        assertEquals(1, (double) blobBytes() / (store.keys() * VALUE_BYTES), 0.03);
    }

    @Test
    void when_valuesWereDeletedBeforeARestart_then_theirSpaceComesBack() throws Exception {
        fill(0, 3);
        delete(key -> true, 3);
        store.close();
        open();
        collect(Urgency.NORMAL);
        assertEquals(Set.of(), blobFiles());
    }

    @Test
    void when_theDiskHasNoRoom_then_nothingIsWritten() throws Exception {
        fill(0, 3);
        delete(key -> key % 10 != 0, 3);
        Set<Path> files = blobFiles();
        store.limitCompactions(() -> 0);
        assertFalse(store.collectGarbage(Urgency.HIGHEST));
        assertEquals(files, blobFilesNow()); // a compaction that was running leaves its files until the next limit
    }

    @Test
    void when_aViewKeepsRewrittenFiles_then_theyAreNotWrittenAgainAndAgain() throws Exception {
        fill(0, 3);
        delete(key -> key % 2 == 0, 3);
        assertTrue(store.collectGarbage(Urgency.HIGHEST)); // counts the garbage
        try (HeldView view = store.hold()) {
            collect(Urgency.HIGHEST);
            assertTrue(blobBytes() < 3.2 * store.keys() * VALUE_BYTES, "taken: " + blobBytes());
            ListRequest all = new ListRequest(KeyRange.ALL, 0, false, Detail.RECORD, Folding.NONE, 1_000, 1 << 20);
            assertEquals(store.keys(), ((ListResult.Page) view.list(all)).count());
        }
        collect(Urgency.HIGHEST);
        assertTrue(blobBytes() < 1.1 * store.keys() * VALUE_BYTES, "taken: " + blobBytes());
    }

    @Test
    @Tag("gate")
    void when_eachFlushHasOneValue_then_theirFilesAreMerged() throws Exception {
        for (int key = 0; key < 40; key++) {
            put(key);
            store.flush();
        }
        collect(Urgency.NORMAL);
        assertTrue(blobFiles().size() < 12, "files: " + blobFiles().size());
        assertEquals(40, store.view(StoreView::audit).keys());
    }

    @Test
    void when_fullFilesAreSmallByCompression_then_theyAreNotMergedForEver() {
        for (int key = 0; key < 40; key++) {
            apply(TestLog.put("key" + key, "x".repeat(WRITE_BUFFER)));
            store.flush();
        }
        collect(Urgency.NORMAL);
        assertFalse(store.collectGarbage(Urgency.NORMAL));
    }

    @Test
    @Tag("gate")
    void when_earlierValuesCompressedWell_then_laterSmallFilesAreStillMerged() throws Exception {
        for (int key = 0; key < 32; key++) {
            apply(TestLog.put("text" + key, "x".repeat(VALUE_BYTES)));
            store.flush();
        }
        collect(Urgency.NORMAL);
        for (int key = 0; key < 40; key++) {
            put(key);
            store.flush();
        }

        collect(Urgency.NORMAL);

        assertTrue(blobFiles().size() < 20, "files: " + blobFiles().size());
    }

    /** The copy takes space until the file is deleted. */
    @Test
    void when_spaceIsShort_then_eachFileIsDeletedBeforeTheNextIsCopied() throws Exception {
        fill(0, 10);
        delete(key -> key % 5 == 0, 10);
        long before = blobBytes();
        while (store.collectGarbage(Urgency.HIGH)) {
            store.flush();
            assertTrue(blobBytes() < before + KEYS_A_FILE * VALUE_BYTES, "taken: " + blobBytes());
        }
        assertEquals(0.8, (double) blobBytes() / before, 0.01);
    }

    /** A value that came back would have no record. */
    @Test
    @Tag("gate")
    void when_valuesAreDeletedWhileTheyAreWrittenAgain_then_noneComesBack() throws Exception {
        fill(0, 5);
        CompletableFuture<Void> deletions = CompletableFuture.runAsync(() -> {
            Random random = new Random(1);
            for (int i = 0; i < 1_500; i++) {
                put(random.nextInt(5 * KEYS_A_FILE));
                apply(new Command.Compact(store.revision()));
            }
        });
        while (!deletions.isDone()) {
            store.collectGarbage(Urgency.HIGHEST);
        }
        deletions.get();
        assertEquals(5 * KEYS_A_FILE, store.view(StoreView::audit).keys());
    }

    @Test
    void when_anyByteOfABlobFileIsDamaged_then_itsVerificationFails() throws Exception {
        apply(TestLog.put("one", "1".repeat(VALUE_BYTES)));
        apply(TestLog.put("two", "2".repeat(VALUE_BYTES)));
        store.flush();
        Path file = blobFiles().iterator().next();
        ImmutableFiles.verify(file);
        byte[] sound = Files.readAllBytes(file);
        Path copy = folder.resolve("copy.part");
        for (int at = 0; at < sound.length; at++) {
            byte[] flipped = sound.clone();
            flipped[at] ^= (byte) (1 << at % 8);
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(sound, at))) {
                Files.write(copy, damaged);
                assertThrows(CorruptException.class, () -> ImmutableFiles.verify(copy, "000009.blob"), "byte " + at);
            }
        }
    }

    /** Writes some files, from one number on and before another. */
    private void fill(int from, int before) {
        for (int file = from; file < before; file++) {
            IntStream.range(file * KEYS_A_FILE, (file + 1) * KEYS_A_FILE).forEach(this::put);
            store.flush();
        }
    }

    private void put(int key) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(index).nextBytes(value); // does not compress
        apply(new Command.Put(TestLog.key("key" + key), value, "", Condition.ALWAYS));
    }

    private void delete(IntPredicate which, int files) {
        IntStream.range(0, files * KEYS_A_FILE)
                .filter(which)
                .forEach(key -> apply(new Command.Delete(TestLog.key("key" + key), Condition.ALWAYS)));
        apply(new Command.Compact(store.revision()));
    }

    private void collect(Urgency urgency) {
        for (int step = 0; store.collectGarbage(urgency); step++) {
            assertTrue(step < 1_000, "it does not end");
            if (store.figures().runningFlushes() > 0 || step % 8 == 7) {
                store.flush(); // steps do nothing meanwhile
            }
        }
    }

    /** RocksDB may still be deleting files when a compaction has returned. */
    private Set<Path> blobFiles() throws Exception {
        Poll.until(() -> store.figures().tableBytes()
                == Disk.list(folder.resolve("store")).stream()
                        .filter(ImmutableFiles::isImmutable)
                        .mapToLong(file -> file.toFile().length())
                        .sum());
        return blobFilesNow();
    }

    private Set<Path> blobFilesNow() throws Exception {
        return Disk.list(folder.resolve("store")).stream()
                .filter(file -> file.toString().endsWith(".blob"))
                .collect(Collectors.toSet());
    }

    private long blobBytes() throws Exception {
        return blobFiles().stream().mapToLong(file -> file.toFile().length()).sum();
    }

    private void apply(Command command) {
        store.apply(List.of(TestLog.entry(++index, command)));
    }
}
