package io.trivet.server.steps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.trivet.client.KeyValue;
import io.trivet.client.Range;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.server.cli.Main;
import io.trivet.server.cli.cluster.CheckedMember;
import io.trivet.server.directory.DataFiles;
import io.trivet.statemachine.disk.Disk;
import io.trivet.testing.Poll;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Three members, of which {@link #a} is under test, and what scenarios do with them. Used by one thread, and by {@link FileSteps}. */
final class Cluster {
    /** What takes longer hangs. */
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("trivet.steps.timeout", 60));

    private static final int EIO = 5;
    private static final Pattern DATA = Pattern.compile(".*(node\\.json|raft_meta|\\.segment|\\.sst|\\.blob)");

    /** Decides on the steps of {@link #a}. */
    @FunctionalInterface
    interface Fault {
        /** Returns the error number with which the step fails, or 0. */
        int before(Step step) throws Exception;
    }

    /** The files of all members at one moment, and the writes acknowledged by then. */
    record Image(Map<Member, Path> homes, Map<String, String> records) {}

    final Member a;
    final Member b;
    final Member c;
    final List<Member> members;
    final Map<String, String> records = new TreeMap<>();

    /** Whether an injected error has told {@link #a} that its log or its vote is corrupt. */
    volatile boolean mayHaveLostPromises;

    private final Path homes;

    /** What the running check has yet to read, by inode. */
    private final Map<Object, Path> unread = new HashMap<>();

    /** The copies of those members that have changed no file since the last image. */
    private final Map<Member, Path> saved = new HashMap<>();

    private volatile Fault fault;
    private volatile boolean isWatched;

    Cluster(Path homes) {
        this.homes = homes;
        a = new Member("a", homes);
        b = new Member("b", homes);
        c = new Member("c", homes);
        members = List.of(a, b, c);
        FileSteps.listen(this::before);
    }

    private int before(String operation, Path file) throws Exception {
        for (Member member : members) {
            if (file.startsWith(member.home())) {
                int error = member.equals(a) && (isWatched || operation.equals("read")) ? step(operation, file) : 0;
                if (Step.changes(operation)) {
                    saved.remove(member);
                }
                return error;
            }
        }
        return Step.writes(operation) ? EIO : 0; // of a node that was killed
    }

    private int step(String operation, Path file) throws Exception {
        Step step = Step.of(operation, a.home(), file);
        int error = isWatched ? fault.before(step) : 0;
        if (step.isOfCheck() && Files.exists(file)) {
            if (error != 0) {
                unread.put(Trees.inode(file), a.data().relativize(file));
            } else if (operation.equals("read")) {
                unread.remove(Trees.inode(file));
            }
        }
        return error;
    }

    /** The steps of {@link #a} count from now on. */
    void watch() {
        isWatched = true;
    }

    void unwatch() {
        isWatched = false;
    }

    /** No member may run. */
    void load(Image image, Fault next) throws Exception {
        fault = next;
        mayHaveLostPromises = false;
        FileSteps.unseen(() -> {
            Disk.deleteTree(homes);
            saved.clear();
            for (Member member : members) {
                member.moveTo(image.homes().get(member));
                member.exits.clear();
            }
            return null;
        });
        records.clear();
        records.putAll(image.records());
    }

    Image save(Path directory) throws Exception {
        return FileSteps.unseen(() -> {
            for (Member member : members) {
                if (!saved.containsKey(member)) {
                    saved.put(member, Trees.copy(member.home(), directory.resolve(member.id)));
                }
            }
            return new Image(Map.copyOf(saved), Map.copyOf(records));
        });
    }

    void stop() throws InterruptedException {
        unwatch();
        members.forEach(member -> member.end(false));
        for (Member member : members) {
            member.awaitEnd();
        }
    }

    void await(String what, Poll.Check<Exception> check) throws Exception {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        String last = "";
        for (int pause = 20; ; pause = Math.min(pause + 10, 200)) {
            boolean staysDown = a.staysDown();
            try {
                if (check.holds()) {
                    return;
                }
            } catch (TrivetException e) {
                last = ": " + e.getMessage();
            }
            assertTrue(!staysDown, "the node stays down");
            if (System.nanoTime() > end) {
                Thread.getAllStackTraces()
                        .forEach((thread, calls) -> System.out.println(thread + " " + List.of(calls)));
                fail("it hangs, waiting for " + what + last);
            }
            Thread.sleep(pause);
        }
    }

    /** Every third value is long, and goes to a blob file. */
    void write(Member member, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            String key = "key" + records.size();
            String value = ("value of " + key + ";").repeat(i % 3 == 0 ? 100 : 1);
            await("a write", () -> member.client.put(key, value) > 0);
            FileSteps.unseen(() -> records.put(key, value));
        }
    }

    /** Linearizable. */
    static Map<String, String> read(Member member) {
        return member.client.stream(Range.all(), options -> {})
                .collect(Collectors.toMap(KeyValue::key, KeyValue::text));
    }

    void requireRecords(Member member) throws Exception {
        await("a read from " + member.id, () -> {
            assertRecords(member);
            return true;
        });
    }

    /** Reads once. */
    void assertRecords(Member member) {
        Map<String, String> found = read(member);
        assertTrue(
                found.equals(records), member.id + " serves wrong records, " + found.size() + " for " + records.size());
    }

    long snapshotIndex(Member member) throws Exception {
        return FileSteps.unseen(() -> DataFiles.newestSnapshot(member.data().resolve("raft/snapshot")));
    }

    /** The member must have been started with {@link Scenario#SNAPSHOTS}. */
    void writeUntilSnapshot(Member member) throws Exception {
        long before = snapshotIndex(member);
        write(member, Scenario.SNAPSHOT_ENTRIES);
        await("a snapshot", () -> snapshotIndex(member) > before);
    }

    /** Runs {@code bin/trivet}, and returns its exit code and output. */
    Ended run(String... arguments) throws Exception {
        StringWriter text = new StringWriter();
        FutureTask<Integer> command =
                new FutureTask<>(() -> Main.run(new PrintWriter(text), new PrintWriter(text), arguments));
        new Thread(command, "command").start();
        await("trivet " + arguments[0], command::isDone);
        Ended ended =
                new Ended(command.get(0, TimeUnit.SECONDS), text.toString().strip());
        System.out.println("trivet " + arguments[0] + ": " + ended);
        return ended;
    }

    record Ended(int code, String text) {}

    /**
     * Returns whether {@code trivet check} calls {@link #a} sound, and fails if it does so without having read a file. Unlike the
     * command, this does not wait for members that are down.
     */
    boolean check() throws Exception {
        FileSteps.unseen(() -> {
            unread.clear();
            unread.putAll(filesToScrub());
            // Other files count once a step on them has failed. RocksDB may be writing or dropping one of the store's.
            return unread.values().removeIf(file -> file.startsWith("store") || !isData(file));
        });
        ClusterStatus before = a.client.status();
        CheckedMember checked = new CheckedMember(
                a.client.check(), before.members().get(0), before.members().size() == 1);
        long begun = System.nanoTime();
        await("the check", () -> {
            checked.update(a.client.status().members().get(0), Duration.ofNanos(System.nanoTime() - begun));
            return checked.result() != null;
        });
        System.out.println("trivet check: " + checked.result().text());
        if (checked.result().isIntact()) {
            List<Path> skipped = FileSteps.unseen(() -> {
                unread.keySet().retainAll(filesToScrub().keySet());
                return List.copyOf(unread.values());
            });
            assertEquals(List.of(), skipped, "the check says sound, and has not read these");
        }
        return checked.result().isIntact();
    }

    private static boolean isData(Path file) {
        return DATA.matcher(file.toString()).matches();
    }

    private Map<Object, Path> filesToScrub() throws Exception {
        Map<Object, Path> files = new HashMap<>();
        List<String> inUse =
                List.of("node.json", "store", "raft/log", "raft/meta", "raft/snapshot/snapshot_" + snapshotIndex(a));
        for (Path file : Trees.list(a.data())) {
            Path name = a.data().relativize(file);
            if (inUse.stream().anyMatch(name::startsWith)
                    && Files.isRegularFile(file)
                    && (isData(name) || name.startsWith("raft/snapshot"))) {
                files.put(Trees.inode(file), name);
            }
        }
        return files;
    }

    /** The end of every scenario: {@link #a} has all records, takes a write, and passes a check. */
    void requireHealthy() throws Exception {
        requireRecords(a);
        write(a, 1);
        await("a check that says sound", this::check);
    }
}
