package io.trivet.server.etcdfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.trivet.etcd.StoredRole;
import io.trivet.etcd.StoredUser;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of a store apply to the current records of a file, and not to its history. */
class EtcdImportTest {
    private static final StoreOptions SMALL = new StoreOptions(1 << 20, 8 << 20, 1 << 20);
    private static final RecordLimits LIMITS = new RecordLimits(100, 1 << 20);
    private static final int MIB = 1 << 20;

    @TempDir
    private Path folder;

    private final EtcdFiles etcd = new EtcdFiles();

    private Store restore() throws IOException {
        Store store = Store.open(Files.createTempDirectory(folder, "").resolve("store"), "test", SMALL);
        try (FileChannel channel = FileChannel.open(etcd.writeTo(folder.resolve("db")))) {
            EtcdFile file = new EtcdFile(channel);
            EtcdFile.Summary summary = file.summary();
            EtcdImport.run(file, summary.revision(), LIMITS, store, bytes -> {});
            assertEquals(
                    summary.keys().orElseThrow(), store.view(StoreView::audit).keys());
            return store;
        } catch (IOException e) {
            store.close();
            throw e;
        }
    }

    private String refusal() {
        return assertThrows(EtcdFileException.class, this::restore).getMessage();
    }

    /** Its version, its lease and the length of its value. */
    private static List<Long> record(Store store, String key) {
        KeyRecord record = store.read(key.getBytes(StandardCharsets.UTF_8)).record();
        return List.of(record.version(), record.lease(), (long) record.value().length);
    }

    @Test
    void when_manyOversizedRecordsAreGone_then_theFileIsRestored() throws IOException {
        for (String key : List.of("k".repeat(100), "k".repeat(4096))) {
            for (int i = 0; i < 1_100; i++) {
                etcd.put(key + i, 1, 0);
            }
            for (int i = 0; i < 1_100; i++) {
                etcd.delete(key + i);
            }
        }
        etcd.put("shrunk", 2 * MIB, 0).put("shrunk", 5_000, 0);
        etcd.put("freed", 1, -7).put("freed", 2, 0);
        try (Store store = restore()) {
            assertEquals(List.of(2L, 0L, 5_000L), record(store, "shrunk"));
            assertEquals(List.of(2L, 0L, 2L), record(store, "freed"));
        }
    }

    @Test
    void when_anOverlongKeyIsWrittenAgainAfterItsDeletion_then_itIsNamed() {
        String key = "k".repeat(5_000);
        etcd.put("gone" + key, 1, 0).put(key, 1, 0).delete(key).put(key, 1, 0).delete("gone" + key);
        assertEquals(
                "cannot be used: the key '" + "k".repeat(200) + "…' has 5000 bytes, and limits.max_key allows 100",
                refusal());
    }

    @Test
    @Tag("gate")
    void when_aValueIsLongerThanAnyLimit_then_itCountsOnlyWhileItIsCurrent() throws IOException {
        etcd.put("huge", 20 * MIB, 0);
        assertEquals(
                "cannot be used: the value of the key 'huge' has 20971520 bytes, and limits.max_value allows 1048576",
                refusal());
        etcd.put("huge", 3, 0);
        try (Store store = restore()) {
            assertEquals(List.of(2L, 0L, 3L), record(store, "huge"));
        }
    }

    @Test
    @Tag("gate")
    void when_aLeaseIsTooLarge_then_thatCountsOnlyWhileItIs() throws IOException {
        etcd.lease(7).lease(255);
        for (int i = 0; i < 70; i++) {
            etcd.put("small/" + i, 1, 7).put("large/" + i, MIB, 255);
        }
        String refusal = refusal();
        for (int i = 1; i < 70; i++) {
            etcd.delete("large/" + i);
        }
        try (Store store = restore()) {
            assertEquals(List.of(1L, 255L, (long) MIB), record(store, "large/0"));
            assertEquals(1, store.view(view -> view.lease(255)).keys());
            assertEquals(70, store.view(view -> view.lease(7)).keys());
        }
        assertEquals(
                "cannot be used: the lease ff has more than 100,000 records or 64 MiB, such as the key 'large/63'",
                refusal.replaceAll("large/[0-9]+", "large/63"));
    }

    /** Decoded leniently, the name would be that of another role, whose users would get its permissions. */
    @Test
    void when_aNameIsNotUtf8_then_itIsNamed() {
        ByteString latin1 = ByteString.copyFrom("café", StandardCharsets.ISO_8859_1);
        etcd.user(StoredUser.newBuilder().setName(latin1));
        assertEquals("cannot be used: the name of the user 'caf\uFFFD' is not UTF-8; delete it in etcd", refusal());
        etcd.role(StoredRole.newBuilder().setName(latin1));
        assertEquals("cannot be used: the name of the role 'caf\uFFFD' is not UTF-8; delete it in etcd", refusal());
    }
}
