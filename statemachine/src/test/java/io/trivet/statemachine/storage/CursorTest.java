package io.trivet.statemachine.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cursors find the rows that look-ups of single keys find, while most of the rows are deleted and some come back. */
class CursorTest {
    private static final int KEYS = 1_500;
    private static final int WRITES = 2_000;

    @TempDir
    private Path folder;

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    @Test
    @Tag("release:store")
    void when_rowsComeAndGo_then_cursorsFindThoseThatAreThere() throws Exception {
        long seed = Long.getLong("trivet.seed", ThreadLocalRandom.current().nextLong(1_000_000_000));
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try (Database database = Database.create(folder.resolve("db"), new StoreOptions(1 << 20, 1 << 20, 32 << 20))) {
            Future<?> writes = threads.submit(() -> write(database, new Random(seed)));
            Future<?> reads = threads.submit(() -> {
                for (Random random = new Random(seed + 1); !writes.isDone(); ) {
                    compare(database, random, seed);
                }
            });
            writes.get();
            reads.get();
            compare(database, new Random(seed), seed);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Mostly few rows are left, so that there are deleted ranges; the thread that writes reads too. */
    private static void write(Database database, Random random) {
        try (Batch batch = database.batch()) {
            for (int i = 0; i < WRITES; i++) {
                int first = random.nextInt(KEYS);
                if (random.nextInt(100) == 0) {
                    for (int key = first; key < KEYS; key++) {
                        batch.put(Family.LATEST, key(key), key(i));
                    }
                    database.write(batch);
                    batch.reset();
                    for (int key = 0; key < KEYS; key++) {
                        batch.delete(Family.LATEST, key(key));
                    }
                } else if (random.nextInt(3) == 0) {
                    batch.delete(Family.LATEST, key(0), key(first));
                } else {
                    batch.put(Family.LATEST, key(first), key(i));
                }
                database.write(batch);
                batch.reset();
                if (random.nextInt(4) == 0) {
                    database.rows(Family.LATEST, key(random.nextInt(KEYS)), null)
                            .close();
                }
            }
        }
    }

    private static void compare(Database database, Random random, long seed) {
        try (View view = database.view()) {
            int first = random.nextInt(4) == 0 ? 0 : random.nextInt(KEYS);
            int end = random.nextInt(4) == 0 ? KEYS : first + random.nextInt(KEYS - first);
            boolean open = end == KEYS && random.nextBoolean();
            try (Cursor rows = view.rows(Family.LATEST, key(first), open ? null : key(end))) {
                List<Integer> forwards = new ArrayList<>();
                for (; rows.hasRow(); rows.next()) {
                    forwards.add(ByteBuffer.wrap(rows.key()).getInt());
                }
                List<Integer> backwards = new ArrayList<>();
                for (rows.toLast(); rows.hasRow(); rows.previous()) {
                    backwards.add(0, ByteBuffer.wrap(rows.key()).getInt());
                }
                List<Integer> there = new ArrayList<>();
                for (int key = first; key < end; key++) {
                    if (view.get(Family.LATEST, key(key)) != null) {
                        there.add(key);
                    }
                }
                assertEquals(there, forwards, "seed " + seed);
                assertEquals(there, backwards, "backwards, seed " + seed);
                compareSeeks(rows, there, first, end, random, seed);
            }
        }
    }

    private static void compareSeeks(Cursor rows, List<Integer> there, int first, int end, Random random, long seed) {
        for (int i = 0; i < 5 && first < end; i++) {
            int target = first + random.nextInt(end - first);
            int at = Collections.binarySearch(there, target);
            int next = at < 0 ? -at - 1 : at;
            rows.seek(key(target));
            assertEquals(next < there.size() ? there.get(next) : null, number(rows), "seed " + seed);
            int most = random.nextInt(50);
            assertEquals(Math.min(most, there.size() - next), rows.skip(most), "skip, seed " + seed);
            rows.seekBefore(key(target));
            assertEquals(next > 0 ? there.get(next - 1) : null, number(rows), "before, seed " + seed);
        }
    }

    /** Deleted rows that no cursor has seen yet make the quick scan give up in the middle of a skip. */
    @Test
    void when_rowsAreSkipped_then_thoseBehindManyDeletedOnesCountToo() {
        try (Database database = Database.create(folder.resolve("db"), new StoreOptions(1 << 20, 1 << 20, 32 << 20));
                Batch batch = database.batch()) {
            for (int key = 0; key < KEYS; key++) {
                batch.put(Family.LATEST, key(key), key(key));
                if (key % 500 >= 10) {
                    batch.delete(Family.LATEST, key(key));
                }
            }
            database.write(batch);
            try (View view = database.view();
                    Cursor rows = view.rows(Family.LATEST)) {
                assertEquals(3, rows.skip(3));
                assertEquals(3, number(rows));
                assertEquals(12, rows.skip(12));
                assertEquals(505, number(rows));
                assertEquals(15, rows.skip(100));
                assertEquals(null, number(rows));
            }
        }
    }

    private static Integer number(Cursor rows) {
        return rows.hasRow() ? ByteBuffer.wrap(rows.key()).getInt() : null;
    }
}
