package io.trivet.server.archive.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class DirectoryBucketTest extends BucketContract {
    @Override
    Bucket open(String name) throws IOException {
        return DirectoryBucket.create(folder.resolve(name));
    }

    private Path path(String name) {
        return folder.resolve("archive").resolve(name);
    }

    @Test
    void when_theRootIsGone_then_callsAreRefused_andItIsNotCreated() throws IOException {
        Files.delete(path(""));
        assertFails(Kind.REFUSED, "is mounted", () -> put("a/b", 1));
        assertFails(Kind.REFUSED, "is mounted", () -> names(bucket, "a/"));
        assertFails(Kind.REFUSED, "is mounted", () -> bucket.get("a/b"));
        assertFalse(Files.exists(path("")));
    }

    @Test
    void when_theDiskWouldFillUp_then_nothingIsWritten() throws IOException {
        Path sparse = folder.resolve("sparse");
        try (RandomAccessFile file = new RandomAccessFile(sparse.toFile(), "rw")) {
            file.setLength(Files.getFileStore(folder).getTotalSpace());
        }
        assertFails(Kind.UNAVAILABLE, "must stay free", () -> bucket.put("a/b", sparse));
        assertEquals(List.of(), Disk.list(path("")));
    }

    @Test
    void when_aPutFails_then_noPartIsLeft() throws IOException {
        Files.createDirectories(path("a/b/c"));
        assertFails(Kind.UNAVAILABLE, "cannot write " + path("a/b"), () -> put("a/b", 1));
        assertEquals(List.of(path("a/b")), Disk.list(path("a")));
    }

    @Test
    void when_aNameSortsBeforeTheSlash_then_theOrderIsThatOfS3() throws IOException {
        List<String> names = List.of("prod-2/x", "prod.old", "prod/x", "prod0");
        for (String name : names) {
            put(name, 1);
        }
        assertEquals(names, names(bucket, ""));
    }

    @Test
    void when_permissionsChange_then_theVersionChanges() throws IOException {
        String version = bucket.put("a/b", file(1));
        Files.setPosixFilePermissions(path("a/b"), Set.of());
        assertNotEquals(version, only("a/").version());
    }

    @Test
    void when_aListingHasAStart_then_earlierDirectoriesAreNotRead() throws IOException {
        put("log/1/a", 1);
        put("log/2/a", 1);
        Files.createSymbolicLink(path("log/1/loop"), path("log/1/loop"));
        assertThrows(BucketException.class, () -> names(bucket, "log/"));
        assertEquals(List.of("log/2/a"), names(bucket, "log/", "log/2"));
    }

    @Test
    void when_filesVanishDuringAListing_then_itGoesOn() throws IOException {
        for (String name : List.of("a/1", "b/1", "c/1")) {
            put(name, 1);
        }
        List<String> listed = new ArrayList<>();
        bucket.list("", item -> {
            String name = item.name();
            listed.add(name);
            bucket.delete("b/1");
        });
        assertEquals(List.of("a/1", "c/1"), listed);
    }

    @Test
    void when_thereAreLinksAndLostFiles_then_eachObjectIsListedOnce() throws IOException {
        put("a/b/1", 1);
        put("lost+found/1", 1);
        Files.createSymbolicLink(path("a/b/up"), path("a"));
        Files.createSymbolicLink(path("a/b/root"), path(""));
        Files.createSymbolicLink(path("a/dangling"), path("none"));
        assertEquals(List.of("a/b/1"), names(bucket, ""));
    }

    @Test
    void when_aDirectoryIsEmptied_then_itIsRemoved_butNeitherTheRootNorALink() throws IOException {
        Files.createSymbolicLink(path("moved"), Files.createDirectory(folder.resolve("elsewhere")));
        for (String name : List.of("log/day/1", "moved/1", "top")) {
            put(name, 1);
            bucket.delete(name);
        }
        assertEquals(List.of(path("log"), path("moved")), Disk.list(path("")));
        assertEquals(List.of(), Disk.list(path("log")));
    }

    @Test
    void when_anotherWriterEmptiesTheSameDirectory_then_putsSucceed() throws Exception {
        Path file = file(1);
        FutureTask<Void> other = new FutureTask<>(() -> putAndDelete("log/day/a", file));
        new Thread(other).start();
        try {
            putAndDelete("log/day/b", file);
        } finally {
            other.get();
        }
    }

    private Void putAndDelete(String name, Path file) throws IOException {
        for (int i = 0; i < 50; i++) {
            bucket.put(name, file);
            assertTrue(Files.exists(path(name)));
            bucket.delete(name);
        }
        return null;
    }

    @Test
    void when_partsAreLeft_then_theyAreNotListed_andOnlyOurOldOnesAreDeleted() throws IOException {
        put("a/object", 1);
        Path fresh = Files.createFile(path("a/x.0123456789abcdef.part"));
        Path old = Files.createFile(path("a/y.0123456789abcdef.part"));
        Path foreign = Files.createFile(path("a/z.part"));
        for (Path file : List.of(old, foreign, path("a/object"))) {
            Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofHours(2))));
        }
        assertEquals(List.of("a/object", "a/z.part"), names(bucket, ""));
        bucket.deleteAbandoned("");
        assertEquals(List.of(path("a/object"), fresh, foreign), Disk.list(path("a")));
    }

    @Test
    void when_anObjectShrinksWhileItIsRead_then_theStreamFails() throws IOException {
        put("a", 100);
        try (InputStream in = bucket.get("a")) {
            Files.write(path("a"), bytes(10));
            assertFails(Kind.UNAVAILABLE, "cannot read " + path("a"), in::readAllBytes);
        }
    }
}
