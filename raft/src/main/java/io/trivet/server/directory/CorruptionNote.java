package io.trivet.server.directory;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.directory.Corruption.Kind;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.Shortage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code raft/damaged}, which records the corruption of a node's data, so that its next start repairs it. On a
 * full disk, the name of an empty file records it instead. Thread-safe; all methods wait for the disk.
 */
public final class CorruptionNote {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptionNote.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LAST_INDEX = "last_index";

    /**
     * @param corruptions the first corruption of each kind, in the order in which they were found
     * @param lastIndex the log's last index when its corruption was found; 0 if none is recorded, and
     *     {@link Long#MAX_VALUE} if the index is unknown
     */
    public record Content(List<Corruption> corruptions, long lastIndex) {}

    private final Path raft;
    private final Path file;
    private volatile LongSupplier lastIndex = () -> 0;

    CorruptionNote(Path raft) {
        this.raft = raft;
        this.file = DataFiles.corruptionNote(raft);
    }

    /**
     * @param log supplies the log's last index. That is recorded with a corruption of the log, which may later look
     *     like a write torn by a crash
     */
    public void track(LongSupplier log) {
        lastIndex = log;
    }

    /**
     * Whether there is a note. Meant for a metric: during a shortage of memory or file descriptors it returns false
     * instead of waiting.
     */
    public boolean exists() {
        return Files.exists(file) || Stream.of(Kind.values()).map(this::name).anyMatch(Files::exists);
    }

    /** Reads the note. One that is itself corrupt counts as the worst case: lost writes and an outvoted replica. */
    public synchronized Content read() throws IOException {
        return withNames(SmallFile.read(file, CorruptionNote::decode));
    }

    /** Merges the file's content with the kinds that the empty files beside it name. */
    private Content withNames(SmallFile<Content> note) throws IOException {
        Content content = note.orElse(note.corruption() == null ? new Content(List.of(), 0) : worst());
        List<Corruption> corruptions = new ArrayList<>(content.corruptions());
        long last = content.lastIndex();
        for (Kind kind : Kind.values()) {
            if (Shortage.retry(() -> Disk.exists(name(kind)))) {
                corruptions.add(
                        at(name(kind), kind, "it found damage (" + kind.apiName() + ") while its disk was full"));
                last = kind == Kind.LOG ? Long.MAX_VALUE : last;
            }
        }
        return new Content(corruptions, last);
    }

    private Content worst() {
        String detail = "the note " + file + " cannot be read";
        return new Content(List.of(at(file, Kind.FORGOTTEN, detail), at(file, Kind.OUTVOTED, detail)), Long.MAX_VALUE);
    }

    private static Corruption at(Path file, Kind kind, String detail) {
        return new Corruption(kind, detail, Instant.ofEpochMilli(file.toFile().lastModified()));
    }

    private static Content decode(byte[] bytes) throws IOException {
        if (!(JSON.readTree(bytes) instanceof ArrayNode noted) || noted.isEmpty()) {
            throw new IOException("it names no damage");
        }
        List<Corruption> corruptions = new ArrayList<>();
        long last = 0;
        for (JsonNode corruption : noted) {
            corruptions.add(Corruption.read(corruption));
            last = Math.max(last, corruption.path(LAST_INDEX).asLong());
        }
        return new Content(corruptions, last);
    }

    private static byte[] encode(List<Corruption> corruptions, long last) throws IOException {
        ArrayNode json = JSON.createArrayNode();
        for (Corruption corruption : corruptions) {
            ObjectNode written = json.addObject();
            corruption.write(written);
            if (corruption.kind() == Kind.LOG && last > 0) {
                written.put(LAST_INDEX, last);
            }
        }
        return JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(json);
    }

    private Path name(Kind kind) {
        return DataFiles.corruptionNote(raft, kind.apiName());
    }

    /**
     * Records a corruption, unless one of its kind is recorded already. A failure is only logged: the node will find
     * the corruption again.
     *
     * @return whether the note now has that kind
     */
    public boolean add(Corruption corruption) {
        return add(corruption, corruption.kind() == Kind.LOG ? lastIndex.getAsLong() : 0);
    }

    private synchronized boolean add(Corruption corruption, long last) {
        try {
            Disk.makeDirectories(raft);
            if (!addToFile(corruption, last)) {
                Disk.createFile(name(corruption.kind()), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                        .close();
                Disk.sync(raft);
            }
            return true;
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, Disk.reason(e));
            return false;
        }
    }

    /**
     * Returns false if the file cannot be written, or is corrupt: a corrupt file must keep counting as the worst case.
     */
    private boolean addToFile(Corruption corruption, long last) {
        try {
            SmallFile<Content> note = SmallFile.read(file, CorruptionNote::decode);
            if (withNames(note).corruptions().stream().anyMatch(earlier -> earlier.kind() == corruption.kind())) {
                return true;
            } else if (note.corruption() != null) {
                return false;
            }
            Content before = note.orElse(new Content(List.of(), 0));
            List<Corruption> all = Stream.concat(before.corruptions().stream(), Stream.of(corruption))
                    .toList();
            Disk.replace(file, encode(all, Math.max(before.lastIndex(), last)));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Deletes the note, unless a corruption was added since it was {@link #read}. */
    public synchronized void delete(List<Corruption> expected) throws IOException {
        if (!expected.isEmpty() && read().corruptions().equals(expected)) {
            Files.deleteIfExists(file);
            for (Kind kind : Kind.values()) {
                Files.deleteIfExists(name(kind));
            }
            Disk.sync(raft);
        }
    }
}
