package io.trivet.server.archive.bucket;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.bucket.Bucket.Item;
import io.trivet.server.archive.bucket.BucketException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What every {@link Bucket} does. */
abstract class BucketContract {
    @TempDir
    Path folder;

    Bucket bucket;

    /** Empty at first. */
    abstract Bucket open(String name) throws IOException;

    @BeforeEach
    void openBucket() throws IOException {
        bucket = open("archive");
    }

    @AfterEach
    void closeBucket() {
        bucket.close();
    }

    @Test
    void when_aListingBeginsInsideADay_then_itHasTheRest_laterDays_andForks() throws IOException {
        List<String> wanted = List.of("t/log/2026-01-02/0020-a", "t/log/2026-01-03/0030-a", "t/log/fork-1.txt");
        for (String name : wanted) {
            bucket.put(name, Files.write(folder.resolve("small"), bytes(1)));
        }
        for (String from : List.of("t/log/2026-01-02/0020", "t/log/2026-01-01/0020")) {
            List<String> listed = new ArrayList<>();
            bucket.list("t/log/", from, item -> listed.add(item.name()));
            assertEquals(wanted, listed);
        }
    }

    @Test
    void when_anObjectIsPut_then_itIsReadAndListed_andPuttingMayBeRepeated() throws IOException {
        for (int size : new int[] {0, 1, (11 << 20) + 1}) {
            String name = size + "/base/1.2-r3 ä+%.age";
            put(name, size);
            String version = bucket.put(name, file(size));
            bucket.probe(name);
            try (InputStream in = bucket.get(name)) {
                assertArrayEquals(bytes(size), in.readAllBytes());
            }
            Item item = only(size + "/");
            assertEquals(new Item(name, size, item.modified(), version), item);
            assertEquals(0, Duration.between(item.modified(), Instant.now()).toHours());
        }
    }

    @Test
    void when_objectsAreListed_then_theyAreInOrder_andOnlyThoseOfThePrefix() throws IOException {
        for (String name : List.of("b/2", "a/log/2/x", "a/log/10/x", "a/base/x", "ab/x", "B")) {
            put(name, 1);
        }
        try (Bucket neighbour = open("archive-2")) {
            neighbour.put("a/foreign", file(1));
        }
        assertEquals(List.of("B", "a/base/x", "a/log/10/x", "a/log/2/x", "ab/x", "b/2"), names(bucket, ""));
        assertEquals(List.of("a/base/x", "a/log/10/x", "a/log/2/x"), names(bucket, "a/"));
        assertEquals(List.of(), names(bucket, "none/"));
    }

    @Test
    void when_anObjectIsRewritten_then_itsVersionChanges() throws IOException {
        String version = bucket.put("a/b", file(1));
        bucket.put("a/b", Files.writeString(folder.resolve("other"), "x"));
        assertNotEquals(version, only("a/").version());
    }

    @Test
    void when_aListingHasAStart_then_itHasAllLaterNames_andNoEarlierDays() throws IOException {
        List<String> all = new ArrayList<>();
        for (String day : List.of("2026-12-09", "2026-12-10", "2026-12-21", "2026-12-30", "2026-12-31", "2027-01-02")) {
            all.addAll(List.of("t/log/" + day + "/0", "t/log/" + day + "/1"));
        }
        for (String name : all) {
            put(name, 1);
        }
        put("t/base/0", 1);
        put("u/log/2026-12-31/0", 1);
        List<String> starts =
                new ArrayList<>(List.of("a", "t/base/0", "t/log", "t/log/", "t/log/0", "t/log/2026-12-30/"));
        starts.addAll(all);
        LocalDate.of(2026, 12, 8).datesUntil(LocalDate.of(2027, 1, 4)).forEach(day -> starts.add("t/log/" + day));
        assertAll(starts.stream()
                .map(from -> () -> assertEquals(
                        all.stream().filter(name -> name.compareTo(from) >= 0).toList(),
                        names(bucket, "t/log/", from),
                        from)));
    }

    @Test
    void when_aListingDeletes_then_itReceivesEverything() throws IOException {
        for (String name : List.of("log/1/a", "log/1/b", "log/2/a")) {
            put(name, 1);
        }
        bucket.list("", item -> bucket.delete(item.name()));
        assertEquals(List.of(), names(bucket, ""));
    }

    @Test
    void when_aListingFails_then_itsFailurePasses() throws IOException {
        put("a/b", 1);
        IOException failure = new IOException("of the caller");
        Bucket.Listing failing = item -> {
            throw failure;
        };
        assertSame(failure, assertThrows(IOException.class, () -> bucket.list("", failing)));
    }

    @Test
    void when_anObjectIsMissing_then_onlyReadingFails() throws IOException {
        assertFails(Kind.MISSING, bucket + "/a/b is missing", () -> bucket.get("a/b"));
        assertFails(Kind.MISSING, bucket + "/a/b is missing", () -> bucket.probe("a/b"));
        bucket.delete("a/b");
        bucket.deleteAbandoned("");
    }

    @Test
    void when_theSourceIsMissing_then_theMessageNamesIt() {
        assertFails(
                Kind.UNAVAILABLE,
                "cannot read " + folder.resolve("gone"),
                () -> bucket.put("a", folder.resolve("gone")));
    }

    @Test
    void when_aPutIsInterrupted_then_thereIsNoObject_andTheInterruptStays() throws IOException {
        Path file = file(10);
        Thread.currentThread().interrupt();
        try {
            assertFails(Kind.UNAVAILABLE, "interrupted", () -> bucket.put("a/b", file));
        } finally {
            assertTrue(Thread.interrupted());
        }
        assertEquals(List.of(), names(bucket, ""));
    }

    void put(String name, int size) throws IOException {
        bucket.put(name, file(size));
    }

    Item only(String prefix) throws IOException {
        List<Item> items = new ArrayList<>();
        bucket.list(prefix, items::add);
        assertEquals(1, items.size());
        return items.get(0);
    }

    Path file(int size) throws IOException {
        return Files.write(folder.resolve("source"), bytes(size));
    }

    static byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    static List<String> names(Bucket bucket, String prefix) throws IOException {
        return names(bucket, prefix, "");
    }

    static List<String> names(Bucket bucket, String prefix, String from) throws IOException {
        List<String> names = new ArrayList<>();
        bucket.list(prefix, from, item -> names.add(item.name()));
        return names;
    }

    /** @return the message */
    static String assertFails(Kind kind, String cause, Executable call) {
        BucketException failure = assertThrows(BucketException.class, call);
        assertTrue(failure.getMessage().contains(cause), failure::getMessage);
        assertEquals(kind, failure.kind(), failure::getMessage);
        return failure.getMessage();
    }
}
