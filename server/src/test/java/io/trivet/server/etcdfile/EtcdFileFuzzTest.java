package io.trivet.server.etcdfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.KeyValue;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.JavaProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A corrupt file is read or refused, in a JVM with a small heap. {@code member.db.gz} is the file of an etcd 3.4 with branches, inline
 * buckets, a long value, deletions, a compaction, a lease, users and roles. {@code -Dtrivet.rounds=N} runs longer.
 */
@Tag("release:etcd")
class EtcdFileFuzzTest {
    private static final int PAGE = 4096;

    /** Of the file, which is sparse. A length that leads beyond its end would be too easy to refuse. */
    private static final int PAGES = 40_000;

    private static final int ROUNDS_PER_IMPORT = 100;

    @ParameterizedTest
    @ValueSource(strings = {"pages", "rows"})
    void when_aFileIsCorrupt_then_itIsReadOrRefusedInASmallHeap(String part, @TempDir Path folder) throws Exception {
        long seed = Long.getLong("trivet.seed", ThreadLocalRandom.current().nextLong(1_000_000_000));
        Path log = folder.resolve("log");
        List<String> options = List.of(
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "-Dtrivet.rounds=" + Integer.getInteger("trivet.rounds", 3_000));
        Process process = JavaProcess.of(
                        options,
                        EtcdFileFuzzTest.class,
                        part,
                        folder.resolve("db").toString(),
                        Long.toString(seed))
                .redirectOutput(log.toFile())
                .start();
        try {
            assertTrue(process.waitFor(5, TimeUnit.MINUTES), "it does not end, seed " + seed);
            assertEquals(0, process.exitValue(), "seed " + seed + ": " + Files.readString(log));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    public static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[1]);
        if (arguments[0].equals("pages")) {
            corruptPages(file, new Random(Long.parseLong(arguments[2])));
        } else {
            inflateRows(file);
        }
    }

    private static void corruptPages(Path path, Random random) throws IOException {
        ByteBuffer intact;
        try (InputStream in = new GZIPInputStream(EtcdFileFuzzTest.class.getResourceAsStream("member.db.gz"))) {
            intact = ByteBuffer.wrap(in.readAllBytes()).order(ByteOrder.LITTLE_ENDIAN);
        }
        for (int at : new int[] {0, PAGE}) {
            ByteBuffer meta = intact.slice(at, PAGE).order(ByteOrder.LITTLE_ENDIAN);
            meta.putLong(56, PAGES).putLong(Bolt.CHECKSUM_AT, Bolt.checksum(meta));
        }
        int[] pages = IntStream.range(2, intact.limit() / PAGE)
                .filter(id -> intact.getLong(id * PAGE) == id)
                .toArray();
        int rounds = Integer.getInteger("trivet.rounds");
        int refused = 0;
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1), (long) PAGES * PAGE - 1);
            file.write(intact.duplicate(), 0);
            assertTrue(isRead(path, true));
            for (int round = 1; round <= rounds; round++) {
                ByteBuffer corrupt = Bolt.buffer(intact.limit()).put(intact.duplicate());
                for (int faults = 1 + random.nextInt(3); faults > 0; faults--) {
                    int at = PAGE * pages[random.nextInt(pages.length)];
                    corrupt(corrupt.slice(at, PAGE).order(ByteOrder.LITTLE_ENDIAN), pages, random);
                }
                file.write(corrupt.clear(), 0);
                refused += isRead(path, (round - refused) % ROUNDS_PER_IMPORT == 0) ? 0 : 1;
            }
        }
        assertTrue(refused > rounds / 4 && refused < rounds, refused + " are refused");
    }

    private static void corrupt(ByteBuffer page, int[] pages, Random random) {
        int rows = Math.max(1, Math.min(page.getShort(10), PAGE / Bolt.HEADER_BYTES - 1));
        int element = Bolt.HEADER_BYTES * (1 + random.nextInt(rows));
        int number = random.nextInt() >> random.nextInt(Integer.SIZE);
        switch (random.nextInt(8)) {
            case 0 -> page.putShort(random.nextBoolean() ? 8 : 10, (short) number);
            case 1 -> page.putInt(12, random.nextBoolean() ? number : random.nextInt(PAGES));
            case 2 -> page.putInt(element + 4 * random.nextInt(4), number);
            case 3 -> page.putLong(element + 8, pages[random.nextInt(pages.length)]);
            case 4 -> { // the last key or value grows, and its page agrees
                int more = random.nextInt(PAGES) >> random.nextInt(12);
                int length = Bolt.HEADER_BYTES * rows + (random.nextBoolean() ? 8 : 12);
                page.putInt(12, page.getInt(12) + more).putInt(length, page.getInt(length) + more * PAGE);
            }
            case 5 -> page.putInt(random.nextInt(PAGE - Integer.BYTES), number);
            case 6 -> page.putInt(random.nextInt(512), number); // inline buckets are here
            default -> page.put(random.nextInt(PAGE), (byte) random.nextInt());
        }
    }

    /** Rows that are valid protobuf, but whose fields of one or two bytes would each become an object, or a frame of the stack. */
    private static void inflateRows(Path path) throws IOException {
        byte[] name = "a".getBytes(StandardCharsets.UTF_8);
        ByteString named = KeyValue.newBuilder()
                .setKey(ByteString.copyFrom(name))
                .build()
                .toByteString(); // as a user and a role begin
        List<byte[]> fields = List.of(
                new byte[] {0x12, 0}, // a permission
                new byte[] {0x1A, 1, 'r'}, // a user's role
                new byte[] {0x7A, 1, 0}, // unknown bytes
                new byte[] {0x7B}); // the start of an unknown group
        for (byte[] field : fields) {
            ByteBuffer row = Bolt.buffer(named.size() + (6 << 20)).put(named.toByteArray());
            while (row.hasRemaining()) {
                row.put(field);
            }
            for (String bucket : List.of(EtcdFile.ROLES, EtcdFile.USERS, EtcdFile.LEASES, EtcdFile.RECORDS)) {
                byte[] key = bucket.equals(EtcdFile.RECORDS) ? EtcdFile.revisionKey(3, 0) : name;
                isRead(new EtcdFiles().row(bucket, key, Bolt.bytes(row)).writeTo(path), false);
            }
        }
    }

    /** False if it is refused. */
    private static boolean isRead(Path path, boolean imports) throws IOException {
        Path directory = path.resolveSibling("store");
        try (FileChannel channel = FileChannel.open(path)) {
            EtcdFile file = new EtcdFile(channel);
            long revision = file.summary().revision();
            if (imports) {
                Disk.deleteTree(directory);
                try (Store store = Store.open(directory, "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
                    EtcdImport.run(file, revision, RecordLimits.HIGHEST, store, bytes -> {});
                    assertEquals(revision, store.view(StoreView::audit).revision());
                }
            }
            return true;
        } catch (EtcdFileException e) {
            return false;
        }
    }
}
