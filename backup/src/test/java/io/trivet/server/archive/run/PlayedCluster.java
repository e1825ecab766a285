package io.trivet.server.archive.run;

import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.run.MemberException.Kind;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.Source;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;

/** A log, members that serve it as nodes do, and clocks that stand still. Each entry with writes makes one revision. */
final class PlayedCluster implements Clocks {
    private static final int PAGE_ENTRIES = 3;

    final List<Node> nodes = List.of(new Node(), new Node());
    final List<Entry> entries = new ArrayList<>();
    String incarnation = "aa";
    boolean hasQuorum = true;
    boolean sendsGarbage;
    boolean isOfLaterRelease;
    int backups;
    Runnable beforeBackup = () -> {};

    /** How far the archiver's clock is ahead. */
    Duration skew = Duration.ZERO;

    /** How far the clocks of the nodes are ahead. */
    Duration nodeSkew = Duration.ZERO;

    private final Path directory;
    private final AtomicReference<Instant> time;
    private long lastIndex;

    PlayedCluster(Path directory) {
        this.directory = directory;
        this.time = new AtomicReference<>(Instant.parse("2026-01-31T14:00:00Z"));
        append(wallMillis -> new Command.RaiseLevel(Level.NEWEST));
    }

    /** A copy of its machines, which live in the same time. */
    PlayedCluster(PlayedCluster original) {
        this.directory = original.directory;
        this.time = original.time;
        this.lastIndex = original.lastIndex;
        this.incarnation = original.incarnation;
        entries.addAll(original.entries);
    }

    Instant realTime() {
        return time.get();
    }

    /** The key that an entry puts, and no other. */
    static byte[] key(long wallMillis) {
        return Long.toString(wallMillis).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Instant now() {
        return realTime().plus(skew);
    }

    @Override
    public long nanoTime() {
        return realTime().toEpochMilli() * 1_000_000;
    }

    void pass(Duration duration) {
        time.set(realTime().plus(duration));
    }

    long put(String value) {
        return put(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the index. */
    long put(byte[] value) {
        return append(wallMillis -> new Command.Put(key(wallMillis), value, "", Condition.ALWAYS, Lifetime.FOREVER));
    }

    private long append(LongFunction<Command> command) {
        pass(Duration.ofMillis(1));
        long wallMillis = realTime().plus(nodeSkew).toEpochMilli();
        entries.add(new Entry(
                ++lastIndex,
                1,
                ByteBuffer.wrap(ProposalCodec.encode(new Proposal(wallMillis, command.apply(wallMillis))))));
        return lastIndex;
    }

    /** Appends an entry of Raft's own. */
    void elect() {
        lastIndex++;
    }

    void compact() {
        nodes.forEach(Node::compact);
    }

    void rollBack(long index) {
        entries.removeIf(entry -> entry.index() > index);
        lastIndex = index;
        nodes.forEach(node -> node.compacted = Math.min(node.compacted, index));
    }

    private ByteBuffer sent(Entry entry) {
        return isOfLaterRelease ? ByteBuffer.wrap(new byte[] {Byte.MAX_VALUE, 1}) : entry.data();
    }

    final class Node implements Member {
        boolean isDown;
        private long compacted;

        void compact() {
            compacted = lastIndex;
        }

        void compactBefore(long index) {
            compacted = index - 1;
        }

        @Override
        public LogPage log(OptionalLong asked, boolean isStale) throws MemberException {
            long lastWrite = entries.get(entries.size() - 1).index();
            long after = asked.orElse(lastWrite);
            if (isDown) {
                throw new MemberException(Kind.OTHER, "down", null);
            } else if (!hasQuorum && !isStale) {
                throw new MemberException(Kind.NO_QUORUM, "no leader", null);
            } else if (after < Math.min(compacted, lastWrite)) {
                throw new MemberException(Kind.COMPACTED, "compacted", null);
            }
            int first = (int)
                    entries.stream().filter(entry -> entry.index() <= after).count();
            int end = Math.min(first + PAGE_ENTRIES, entries.size());
            Stamp stamp = Stamp.of(entries.get(first - 1));
            boolean isKnown = stamp.index() > compacted || stamp.index() == lastWrite;
            boolean hasMore = end < entries.size();
            return new LogPage(
                    "shop",
                    incarnation,
                    realTime().plus(nodeSkew),
                    isKnown ? new LogPage.Previous(stamp.index(), stamp.term(), stamp.wallMillis()) : null,
                    entries.subList(first, end).stream()
                            .map(entry -> new LogPage.Entry(entry.index(), entry.term(), sent(entry)))
                            .toList(),
                    hasMore ? entries.get(end - 1).index() : lastIndex,
                    hasMore,
                    end,
                    true);
        }

        @Override
        public Source backup() {
            return new Source() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    if (sendsGarbage) {
                        backups++;
                        out.write(new byte[100]);
                        return;
                    }
                    beforeBackup.run();
                    backups++;
                    Path own = Files.createTempDirectory(directory, "backup");
                    try (Store store =
                            Store.open(own.resolve("store"), "shop", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
                        store.apply(entries);
                        store.checkpoint(own.resolve("checkpoint"));
                    }
                    CheckpointManifest.write(
                            own.resolve("checkpoint"), "test", realTime().plus(nodeSkew));
                    BackupFile.write(own.resolve("checkpoint"), out);
                    Disk.deleteTree(own);
                }

                @Override
                public BackupException.Kind blame() {
                    return BackupException.Kind.NODE;
                }
            };
        }

        @Override
        public void report(String incarnation, TimelineId timeline, Duration age) {}
    }
}
