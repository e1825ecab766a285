package io.trivet.server.etcdfile;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.checkpoint.RecordsByRevision;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of etcd, as {@link EtcdSnapshot} writes them. MigrateIT has those of a real etcd. */
class EtcdFileTest {
    private static final StoreOptions SMALL = new StoreOptions(1 << 20, 1 << 20, 1 << 20);
    private static final int KEYS = 400;
    private static final long LEASE = 7;

    @TempDir
    private static Path folder;

    private static final Map<String, String> RECORDS = new TreeMap<>();
    private static byte[] snapshot;
    private static long revision;

    /** Its tree has branches, and leaves of several pages. Its last revision is a deletion. */
    @BeforeAll
    static void write() throws IOException {
        Random random = new Random(1);
        try (Store store = Store.open(folder.resolve("store"), "test", SMALL)) {
            apply(store, new Command.RaiseLevel(Level.NEWEST));
            apply(store, new Command.GrantLease(LEASE, 60_000, "60s"));
            for (int i = 0; i < 2 * KEYS; i++) {
                byte[] value = new byte[i % 100 == 0 ? 9_000 : random.nextInt(50)];
                random.nextBytes(value);
                apply(
                        store,
                        new Command.Put(
                                key(i % 100 == 0 ? KEYS + i : random.nextInt(KEYS)),
                                value,
                                "",
                                Condition.ALWAYS,
                                i % 9 == 0 ? new Lifetime.OfLease(LEASE) : Lifetime.FOREVER));
            }
            apply(store, new Command.Delete(key(KEYS), Condition.ALWAYS));
            RECORDS.putAll(records(store));
            revision = store.revision();
            store.checkpoint(folder.resolve("checkpoint"));
        }
        try (RecordsByRevision sorted = RecordsByRevision.open(folder.resolve("checkpoint"), folder.resolve("work"))) {
            EtcdSnapshot file = new EtcdSnapshot(sorted);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            file.writeTo(out);
            snapshot = out.toByteArray();
            assertEquals(file.bytes(), snapshot.length);
        }
    }

    private static byte[] key(int number) {
        return ("key/" + number).getBytes(StandardCharsets.UTF_8);
    }

    private static void apply(Store store, Command command) {
        byte[] data = ProposalCodec.encode(new Proposal(1, 1, List.of(new Write(command))), store.level());
        store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(data))));
    }

    private static Map<String, String> records(Store store) {
        Map<String, String> records = new TreeMap<>();
        for (int i = 0; i < 3 * KEYS; i++) {
            KeyRecord record = store.read(key(i)).record();
            if (record != null) {
                records.put(
                        "key/" + i,
                        List.of(record.createRevision(), record.modRevision(), record.version(), record.lease())
                                + HexFormat.of().formatHex(record.value()));
            }
        }
        return records;
    }

    private static FileChannel open(byte[] bytes) throws IOException {
        return FileChannel.open(Files.write(folder.resolve("file"), bytes));
    }

    private static Store restore(byte[] bytes, Path directory, RecordLimits limits) throws IOException {
        Store store = Store.open(directory, "test", SMALL);
        try (FileChannel channel = open(bytes)) {
            EtcdFile file = new EtcdFile(channel);
            file.verify(read -> {});
            EtcdImport.run(file, file.summary().revision(), limits, store, read -> {});
            return store;
        } catch (IOException e) {
            store.close();
            throw e;
        }
    }

    @Test
    void when_aSnapshotIsRestoredTwice_then_bothStoresHaveItsRecordsAndAreEqual(@TempDir Path stores)
            throws IOException {
        try (Store first = restore(snapshot, stores.resolve("first"), RecordLimits.HIGHEST);
                Store second = restore(snapshot, stores.resolve("second"), new RecordLimits(10, 9_000));
                FileChannel channel = open(snapshot)) {
            assertEquals(RECORDS, records(first));
            assertEquals(revision, first.view(StoreView::audit).revision());
            assertEquals(60_000, first.view(view -> view.lease(LEASE)).expiry().ttlMillis());
            assertArrayEquals(first.view(StoreView::digest), second.view(StoreView::digest));
            assertEquals(
                    new EtcdFile.Summary(revision, OptionalLong.of(RECORDS.size()), 1, 0, 0, false),
                    new EtcdFile(channel).summary());
        }
    }

    @Test
    void when_aValueIsAboveTheLimit_then_itsKeyIsNamed(@TempDir Path stores) {
        EtcdFileException refusal = assertThrows(
                EtcdFileException.class, () -> restore(snapshot, stores.resolve("store"), new RecordLimits(10, 8_999)));
        assertEquals(
                "cannot be used: the value of the key 'key/500' has 9000 bytes, and limits.max_value allows 8999",
                refusal.getMessage());
    }

    @Test
    void when_aSnapshotIsCutOrDamagedAnywhere_then_itIsRefused() {
        long seed = Long.getLong("trivet.seed", ThreadLocalRandom.current().nextLong(1_000_000_000));
        Random random = new Random(seed);
        for (int i = 0; i < 200; i++) {
            byte[] cut = Arrays.copyOf(
                    snapshot, random.nextInt(snapshot.length - EtcdFile.DIGEST_BYTES) & (i % 2 == 0 ? -1 : -4096));
            byte[] flipped = snapshot.clone();
            flipped[random.nextInt(flipped.length)] ^= (byte) (1 << random.nextInt(8));
            assertThrows(EtcdFileException.class, () -> read(cut), "seed " + seed);
            assertThrows(EtcdFileException.class, () -> read(flipped), "seed " + seed);
        }
    }

    /** The file of a member has no digest. Damage to a value cannot be noticed, but none may crash or hang the reader. */
    @Test
    @Tag("gate")
    void when_aFileWithoutDigestIsDamaged_then_itIsReadOrRefused() throws IOException {
        long seed = Long.getLong("trivet.seed", ThreadLocalRandom.current().nextLong(1_000_000_000));
        Random random = new Random(seed);
        byte[] whole = Arrays.copyOf(snapshot, snapshot.length - EtcdFile.DIGEST_BYTES);
        assertEquals(RECORDS.size(), read(whole));
        int refused = 0;
        for (int i = 0; i < 2_000; i++) {
            byte[] damaged = whole.clone();
            int page = 4096 * random.nextInt(whole.length / 4096);
            int at = page + random.nextInt(random.nextBoolean() ? 64 : 4088);
            switch (i % 4) {
                case 0 -> damaged[at] ^= (byte) (1 << random.nextInt(8));
                case 1 -> Arrays.fill(damaged, at, at + 8, (byte) (random.nextBoolean() ? 0xFF : 0));
                case 2 -> damaged[at] = (byte) random.nextInt(whole.length / 4096); // may lead to another page
                default -> System.arraycopy(whole, 4096 * random.nextInt(whole.length / 4096), damaged, page, 4096);
            }
            try {
                read(damaged);
            } catch (EtcdFileException e) {
                refused++;
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertTrue(refused > 500, "only " + refused + " are refused, seed " + seed);
    }

    @Test
    void when_aBranchLeadsToItself_then_theFileIsRefused() {
        ByteBuffer file = ByteBuffer.wrap(Arrays.copyOf(snapshot, snapshot.length - EtcdFile.DIGEST_BYTES))
                .order(ByteOrder.LITTLE_ENDIAN);
        for (int page = 0; page < file.limit() / 4096; page++) {
            if (file.getLong(4096 * page) == page && file.getShort(4096 * page + 8) == Bolt.BRANCH) {
                file.putLong(4096 * page + Bolt.HEADER_BYTES + 8, page);
            }
        }
        assertEquals(
                "is corrupt: its tree leads to a page that cannot be there",
                assertThrows(EtcdFileException.class, () -> read(file.array())).getMessage());
    }

    @Test
    void when_aPageSaysThatItHasFewerRows_then_theFileIsRefused() {
        for (int page = 2; page < snapshot.length / 4096; page++) {
            ByteBuffer file = ByteBuffer.wrap(Arrays.copyOf(snapshot, snapshot.length - EtcdFile.DIGEST_BYTES))
                    .order(ByteOrder.LITTLE_ENDIAN);
            short count = file.getShort(4096 * page + 10);
            if (file.getLong(4096 * page) == page && count > 0) {
                for (int fewer : new int[] {count - 1, 0}) {
                    file.putShort(4096 * page + 10, (short) fewer);
                    assertThrows(EtcdFileException.class, () -> read(file.array()), "page " + page);
                }
            }
        }
    }

    private static long read(byte[] bytes) throws IOException {
        try (FileChannel channel = open(bytes)) {
            EtcdFile file = new EtcdFile(channel);
            if (file.hasDigest()) {
                file.verify(read -> {});
            }
            return file.summary().keys().orElse(-1);
        }
    }
}
