package io.trivet.server.archive.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.age.Identities;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.archive.bucket.DirectoryBucket;
import io.trivet.server.backup.FileTarget;
import io.trivet.server.backup.Progress;
import io.trivet.server.backup.Verification;
import io.trivet.server.failure.ExitCode;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bucket fails, or retention deletes objects, while they are read. */
@Tag("gate:backup")
class ChangingBucketTest {
    @TempDir
    Path directory;

    private final List<String> lines = new ArrayList<>();
    private PlayedHistory history;
    private WorkDirectory work;
    private final List<Path> expiring = new ArrayList<>();

    private interface Fault {
        InputStream on(String name, Bucket real) throws IOException;
    }

    @BeforeEach
    void archive() throws Exception {
        history = new PlayedHistory(directory.resolve("archive"), "c/a-1");
        work = WorkDirectory.create(directory);
        expiring.add(history.base());
        history.puts("a", "b");
        expiring.add(history.segment());
    }

    @AfterEach
    void close() {
        work.close();
        history.close();
    }

    private ReplaySession session(Fault fault) {
        Bucket real = new DirectoryBucket(directory.resolve("archive"));
        Bucket faulty = new Bucket() {
            @Override
            public InputStream get(String name) throws IOException {
                return fault.on(name, real);
            }

            @Override
            public void list(String prefix, String from, Listing listing) throws IOException {
                real.list(prefix, from, listing);
            }

            @Override
            public String put(String name, Path file) {
                throw new AssertionError("a replay only reads");
            }

            @Override
            public void delete(String name) {
                throw new AssertionError("a replay only reads");
            }

            @Override
            public void deleteAbandoned(String prefix) {
                throw new AssertionError("a replay only reads");
            }

            @Override
            public void close() {}
        };
        return new ReplaySession(
                new Archive(faulty, Identities.NONE), work, Progress.NONE, lines::add, InstantSource.system());
    }

    private String extract(ExtractionGoal goal, Fault fault) throws Exception {
        Path file = directory.resolve("out.trivet");
        Extraction.Result result =
                new Extraction(session(fault), goal, new FileTarget(file, true), "test").run(TimelineChoice.NONE);
        return Verification.run(result.saved().file(), directory, Progress.NONE).content();
    }

    /** Just before the first object is read, the archive goes on and its start expires. */
    private Fault retention() {
        AtomicBoolean isDone = new AtomicBoolean();
        return (name, real) -> {
            synchronized (isDone) {
                if (!isDone.getAndSet(true)) {
                    history.base();
                    history.puts("c");
                    history.segment();
                    for (Path object : expiring) {
                        Files.delete(object);
                    }
                }
            }
            return real.get(name);
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {".trivet", ".log"})
    void when_aStreamBreaksForGood_then_theObjectIsNotCalledCorrupt(String suffix) {
        Fault breaking = (name, real) -> !name.endsWith(suffix)
                ? real.get(name)
                : new FilterInputStream(real.get(name)) {
                    private int reads;

                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        if (++reads > 1) {
                            throw new BucketException(BucketException.Kind.UNAVAILABLE, "reset", null);
                        }
                        return super.read(bytes, offset, Math.min(length, 20));
                    }
                };

        ArchiveException e = assertThrows(ArchiveException.class, () -> extract(new ExtractionGoal.Latest(), breaking));

        assertTrue(e.getMessage().startsWith("the latest point cannot be restored: reset"), e.getMessage());
        assertEquals(ExitCode.STORAGE, e.exitCode());
    }

    @Test
    void when_theBucketRefuses_then_noObjectIsBlamed() {
        ArchiveException e = assertThrows(
                ArchiveException.class,
                () -> extract(new ExtractionGoal.Latest(), (name, real) -> {
                    throw new BucketException(BucketException.Kind.REFUSED, "wrong credentials", null);
                }));

        assertEquals("the latest point cannot be restored: wrong credentials", e.getMessage());
        assertEquals(ExitCode.CONFIGURATION, e.exitCode());
    }

    @Test
    void when_theBaseExpiresMeanwhile_then_theLatestPointComesFromTheNextOne() throws Exception {
        String extracted = extract(new ExtractionGoal.Latest(), retention());

        assertEquals(history.digest(4), extracted);
    }

    @Test
    void when_thePointExpiresMeanwhile_then_theNewStartIsNamed() {
        ArchiveException e =
                assertThrows(ArchiveException.class, () -> extract(new ExtractionGoal.Revision(2), retention()));

        assertTrue(e.getMessage().contains("after:  --revision 3 "), e.getMessage());
    }

    @Test
    void when_objectsExpireDuringVerify_then_theyAreNoDamage() throws Exception {
        new Verifier(session(retention()), lines::add).run(null);

        assertTrue(lines.toString().contains("has expired meanwhile"), lines::toString);
    }

    @Test
    void when_aNeededObjectVanishesDuringVerify_then_itIsDamage() {
        Verifier verifier =
                new Verifier(session((name, real) -> real.get(name.endsWith(".log") ? name + "x" : name)), lines::add);

        assertEquals(
                ExitCode.BACKUP,
                assertThrows(ArchiveException.class, () -> verifier.run(null)).exitCode());
        assertTrue(lines.toString().contains(".log is missing"), lines::toString);
    }
}
