package io.trivet.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.client.TrivetClient;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.age.Recipients;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.DirectoryBucket;
import io.trivet.server.archive.run.Archiver;
import io.trivet.server.archive.run.ArchiverPolicy;
import io.trivet.server.archive.run.Member;
import io.trivet.server.archive.run.NodeMember;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One archiver for the whole run, with a directory as its bucket. */
final class Archive {
    private static final Duration KEEP = Duration.ofDays(3);

    /** The archiver counts these by the monotonic clock, which does not skip. */
    private static final Duration UPLOAD_EVERY = Duration.ofMillis(500);

    private static final Duration BASE_EVERY = Duration.ofSeconds(3);

    private final Path root;
    private final Bucket bucket;
    private final Archiver archiver;
    private final CompletableFuture<Void> crash;

    Archive(Path directory, Cluster cluster, Calendar calendar) throws Exception {
        root = directory.resolve("archive");
        bucket = new DatedBucket(DirectoryBucket.create(root), calendar);
        List<Member> members =
                cluster.veterans().stream().map(node -> member(node.endpoint())).toList();
        ArchiverPolicy policy = new ArchiverPolicy(Recipients.NONE, UPLOAD_EVERY, BASE_EVERY, KEEP);
        archiver = new Archiver(members, bucket, WorkDirectory.create(directory), policy);
        crash = archiver.start();
    }

    private static Member member(URI node) {
        return new NodeMember(
                node,
                () -> TrivetClient.builder(node.toString())
                        .token(Cluster.ROOT_TOKEN)
                        .build());
    }

    /** Waits until one base is left before the window, which ends at the last base but one. */
    void awaitRetention() {
        Poll.until("old objects of the archive expire", () -> {
            crash.getNow(null);
            List<Bucket.Item> items = new ArrayList<>();
            Unchecked.run(() -> bucket.list("", items::add));
            List<Instant> bases = items.stream()
                    .filter(item -> item.name().contains("/base/"))
                    .map(Bucket.Item::modified)
                    .sorted(Comparator.reverseOrder())
                    .toList();
            Instant window = bases.get(1).minus(KEEP);
            Instant oldest = bases.get(bases.size() - 1).minus(KEEP);
            return bases.stream().filter(window::isAfter).count() <= 1
                    && items.stream().noneMatch(item -> item.modified().isBefore(oldest));
        });
    }

    /** Stops the archiver, and extracts its last write. */
    void assertRestores(long revision) {
        crash.getNow(null);
        archiver.stop(Duration.ofMinutes(1));
        Path backup = root.resolveSibling("extract.trivet");
        Cluster.trivet("archive", "extract", root.toString(), backup.toString(), "--latest");
        assertEquals(revision, BackupFile.inspect(backup).manifest().revision());
    }

    /** A bucket whose clock skips the nights too. */
    private record DatedBucket(Bucket files, Calendar calendar) implements Bucket {
        @Override
        public void list(String prefix, String from, Bucket.Listing listing) throws IOException {
            files.list(
                    prefix,
                    from,
                    item -> listing.accept(new Bucket.Item(
                            item.name(), item.bytes(), calendar.ofMachine(item.modified()), item.version())));
        }

        @Override
        public String put(String name, Path file) throws IOException {
            return files.put(name, file);
        }

        @Override
        public InputStream get(String name) throws IOException {
            return files.get(name);
        }

        @Override
        public void delete(String name) throws IOException {
            files.delete(name);
        }

        /** Does nothing: by its file's time, a running upload would look abandoned. */
        @Override
        public void deleteAbandoned(String prefix) {}

        @Override
        public void close() {
            files.close();
        }
    }
}
