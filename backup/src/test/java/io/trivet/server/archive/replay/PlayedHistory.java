package io.trivet.server.archive.replay;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.SegmentWriter;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.age.Recipients;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** One timeline, made without a node: a store applies what a test writes, and the test says what is archived. Entry N is at second N. */
public final class PlayedHistory implements AutoCloseable {
    public static final Instant START = Instant.parse("2026-12-30T23:59:50.123Z");

    private record State(Entry entry, long revision, String digest) {}

    private final Path scratch;
    private final Path root;
    private final TimelineId id;
    private final Store store;
    private final NavigableMap<Long, State> states = new TreeMap<>();
    private Recipients recipients = Recipients.NONE;
    private long archived;
    private long clockShiftMillis;

    /**
     * Entry 1 raises the level, and makes revision 1.
     *
     * @param root the archive's directory
     */
    public PlayedHistory(Path root, String timeline, int level) throws IOException {
        this.root = root;
        this.id = Objects.requireNonNull(TimelineId.parse(timeline));
        this.scratch = Files.createTempDirectory(Files.createDirectories(root.resolveSibling("played")), "history");
        this.store = Store.open(scratch.resolve("store"), id.cluster(), new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        write(new Command.RaiseLevel(level));
        archived = 1;
    }

    public PlayedHistory(Path root, String timeline) throws IOException {
        this(root, timeline, Level.NEWEST);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static Command put(String key) {
        return put(key, Lifetime.FOREVER);
    }

    public static Command put(String key, Lifetime lifetime) {
        return new Command.Put(bytes(key), bytes("value of " + key), "text/plain", Condition.ALWAYS, lifetime);
    }

    /** When an entry is proposed, unless the clock was shifted. */
    public static Instant time(long index) {
        return START.plusSeconds(index);
    }

    public void encryptFor(String recipient) {
        recipients = Recipients.of(List.of(recipient));
    }

    public void shiftClock(Duration shift) {
        clockShiftMillis += shift.toMillis();
    }

    /** Applies one entry. */
    public void write(Command... commands) {
        long index = store.appliedIndex() + 1;
        List<Write> writes = Stream.of(commands).map(Write::new).toList();
        Proposal proposal = new Proposal(time(index).toEpochMilli() + clockShiftMillis, index * 1000, writes);
        Entry entry = new Entry(index, 1, ByteBuffer.wrap(ProposalCodec.encode(proposal, Level.NEWEST)));
        store.apply(List.of(entry));
        states.put(index, new State(entry, store.revision(), HexFormat.of().formatHex(store.view(StoreView::digest))));
    }

    /** Applies one entry for each key. */
    public void puts(String... keys) {
        Stream.of(keys).forEach(key -> write(put(key)));
    }

    public Store store() {
        return store;
    }

    /** Of the store right after an entry. */
    public String digest(long index) {
        return states.get(index).digest();
    }

    /** Half a second after an entry. */
    public Point point(long index) {
        Stamp stamp = Stamp.of(states.get(index).entry());
        return new Point(stamp, states.get(index).revision(), true, Instant.ofEpochMilli(stamp.wallMillis() + 500));
    }

    /** Archives the store as it is. */
    @CanIgnoreReturnValue
    public Path base() throws IOException {
        ObjectName name = ObjectName.ofBase(id, point(store.appliedIndex()), !recipients.isEmpty());
        Path checkpoint = scratch.resolve(name.random());
        store.checkpoint(checkpoint);
        CheckpointManifest.write(checkpoint, "test", name.end().time());
        try (OutputStream out = create(name)) {
            BackupFile.write(checkpoint, out);
        }
        return root.resolve(name.toString());
    }

    /** Archives the entries since the last such call. */
    @CanIgnoreReturnValue
    public Path segment() throws IOException {
        long after = archived;
        archived = store.appliedIndex();
        return segment(after, point(archived));
    }

    /** Archives the entries after an index, and up to a point. */
    @CanIgnoreReturnValue
    public Path segment(long after, Point end) throws IOException {
        return segment(after, end, UnaryOperator.identity());
    }

    /** @param change gives what is archived in place of each entry */
    @CanIgnoreReturnValue
    public Path segment(long after, Point end, UnaryOperator<Entry> change) throws IOException {
        ObjectName name = ObjectName.ofSegment(id, after, end, !recipients.isEmpty());
        SegmentWriter writer = new SegmentWriter(create(name), point(after).stamp());
        for (State state : states.subMap(after, false, end.index(), true).values()) {
            writer.add(change.apply(state.entry()));
        }
        writer.finish(name);
        return root.resolve(name.toString());
    }

    private OutputStream create(ObjectName name) throws IOException {
        Path file = root.resolve(name.toString());
        Files.createDirectories(file.getParent());
        return recipients.encrypt(Files.newOutputStream(file));
    }

    /** Inverts some bytes inside an object. A single bit might be padding of deflate, and so change no content. */
    public static void corrupt(Path object) throws IOException {
        byte[] bytes = Files.readAllBytes(object);
        for (int i = 0; i < 8; i++) {
            bytes[bytes.length * 3 / 4 + i] ^= (byte) 0xff;
        }
        Files.write(object, bytes);
    }

    @Override
    public void close() {
        store.close();
    }
}
