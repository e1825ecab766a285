package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.UncachedStream;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckTest {
    @TempDir
    private Path folder;

    /** Opens a store that runs no compaction, which would use the cache, and read or replace the files that a test corrupts. */
    private Store open(String name) {
        Store store = Store.open(folder.resolve(name), "test", Rows.SMALL);
        store.limitCompactions(() -> 0);
        return store;
    }

    private static List<Entry> entries() {
        return List.of(
                entry(1, new Command.RaiseLevel(Level.REPLICA_CHECKS)),
                entry(2, put("short", "one")),
                entry(3, put("long", "x".repeat(5_000))),
                entry(4, put("short", "two")),
                entry(5, new Command.Check(false)),
                entry(6, put("short", "three")),
                entry(7, new Command.Compact(5)));
    }

    @Test
    void when_laterEntriesAreAppliedAtOnce_then_theDigestIsThatOfTheCheck() {
        try (Store stopped = open("stopped");
                Store running = open("running")) {
            entries().subList(0, 5).forEach(entry -> {
                stopped.apply(List.of(entry));
                stopped.flush();
            });
            List<ContentDigest> begun = new ArrayList<>();
            running.listen(new ChangeListener() {
                @Override
                public void checked(long index, Command.Check check) {
                    begun.add(running.beginDigest());
                }

                @Override
                public void changed(List<KeyChange> changes) {}

                @Override
                public void replaced() {}
            });

            assertEquals(
                    List.of(new Outcome.Checked(4, 5)), running.apply(entries()).get(4));

            String digest = null;
            int steps = 0;
            for (; digest == null; steps++) {
                digest = begun.get(0).advance(1);
            }
            assertEquals(HexFormat.of().formatHex(stopped.view(StoreView::digest)), digest);
            assertTrue(steps > 5);
        }
    }

    @Test
    void when_aDigestIsComputed_then_theBlockCacheStaysAsItIs() {
        // One flush: after several, a compaction would run beside the digest, and use the cache.
        StoreOptions largeBuffer = new StoreOptions(1 << 20, 64 << 10, 16 << 20);
        try (Store store = Store.open(folder.resolve("store"), "test", largeBuffer)) {
            for (int index = 1; index <= 500; index++) {
                store.apply(List.of(entry(index, put("key/" + index, "x".repeat(500)))));
            }
            store.flush();
        }
        try (Store store = open("store");
                ContentDigest digest = store.beginDigest()) {
            long cached = store.figures().blockCacheBytes();

            assertNotNull(digest.advance(Integer.MAX_VALUE));

            long added = store.figures().blockCacheBytes() - cached;
            assertTrue(added < digest.bytes() / 10, () -> added + " of " + digest.bytes() + " bytes are cached");
        }
    }

    @Test
    void when_aCachedValueIsCorruptOnDisk_then_digestAndAuditFindThat() throws IOException {
        try (Store store = open("store")) {
            store.apply(entries());
            store.flush();
            Path file = store.files().stream()
                    .filter(path -> path.toString().endsWith(".blob"))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(file);
            bytes[80] ^= 1;
            Files.write(file, bytes);

            assertEquals(5_000, store.read(TestLog.key("long")).record().value().length);
            assertThrows(StoreException.class, () -> store.view(StoreView::digest));
            assertThrows(StoreException.class, () -> store.view(StoreView::audit));
        }
    }

    @Test
    void when_aFileIsDamagedOrGone_then_itsScrubSaysSo() throws IOException {
        try (Store store = open("store")) {
            store.apply(entries());
            store.flush();
            assertTrue(store.files().stream().anyMatch(file -> file.toString().endsWith(".blob")));

            for (Path file : store.files()) {
                byte[] sound = Files.readAllBytes(file);
                byte[] damaged = sound.clone();
                damaged[40] ^= 1;
                store.scrub(file);
                Files.write(file, damaged);
                assertThrows(CorruptException.class, () -> store.scrub(file), file::toString);
                Files.delete(file);
                assertThrows(CorruptException.class, () -> store.scrub(file), file::toString);
                Files.write(file, sound);
            }
            store.scrub(folder.resolve("store/999999.sst")); // as one that a compaction has replaced
        }
    }

    @Test
    void when_aFileIsReadPastTheCache_then_itHasTheSameBytes() throws IOException {
        for (int length : List.of(0, 1, 4096, 256 << 10, (256 << 10) + 1, 700_001)) {
            byte[] bytes = new byte[length];
            new Random(length).nextBytes(bytes);
            Path file = Files.write(Path.of("target", "uncached"), bytes); // the temporary directory may be in memory

            assertArrayEquals(bytes, UncachedStream.readAll(file));
        }
    }
}
