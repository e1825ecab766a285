package io.trivet.server.folder;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.folder.Damage.Kind;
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
 * The file {@code raft/damaged}, which says what is wrong with a node's data, so that its next start repairs that. On a full disk the note
 * is the name of an empty file. Thread-safe; all methods wait for the disk.
 */
public final class DamageNote {
    private static final Logger LOG = LoggerFactory.getLogger(DamageNote.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LAST_INDEX = "last_index";

    /**
     * @param damages the first of each kind, in the order in which they were found
     * @param lastIndex that of the log when its damage was found; 0 if none is noted, and the highest if that is not known
     */
    public record Content(List<Damage> damages, long lastIndex) {}

    private final Path raft;
    private final Path file;
    private volatile LongSupplier lastIndex = () -> 0;

    DamageNote(Path raft) {
        this.raft = raft;
        this.file = DataFiles.damage(raft);
    }

    /** @param log its last index is noted with its damage, which may later look like a write that a crash has torn */
    public void track(LongSupplier log) {
        lastIndex = log;
    }

    /** For a metric: it does not wait for a shortage to pass, and says no then. */
    public boolean exists() {
        return Files.exists(file) || Stream.of(Kind.values()).map(this::name).anyMatch(Files::exists);
    }

    /** A note that is corrupt itself counts as the worst. */
    public synchronized Content read() throws IOException {
        return withNames(SmallFile.read(file, DamageNote::decode));
    }

    /** What the file says, and the empty files beside it. */
    private Content withNames(SmallFile<Content> note) throws IOException {
        Content content = note.orElse(note.corruption() == null ? new Content(List.of(), 0) : worst());
        List<Damage> damages = new ArrayList<>(content.damages());
        long last = content.lastIndex();
        for (Kind kind : Kind.values()) {
            if (Shortage.outlast(() -> Disk.exists(name(kind)))) {
                damages.add(at(name(kind), kind, "it found damage (" + kind.apiName() + ") while its disk was full"));
                last = kind == Kind.LOG ? Long.MAX_VALUE : last;
            }
        }
        return new Content(damages, last);
    }

    private Content worst() {
        String detail = "the note " + file + " cannot be read";
        return new Content(List.of(at(file, Kind.FORGOTTEN, detail), at(file, Kind.OUTVOTED, detail)), Long.MAX_VALUE);
    }

    private static Damage at(Path file, Kind kind, String detail) {
        return new Damage(kind, detail, Instant.ofEpochMilli(file.toFile().lastModified()));
    }

    private static Content decode(byte[] bytes) throws IOException {
        if (!(JSON.readTree(bytes) instanceof ArrayNode noted) || noted.isEmpty()) {
            throw new IOException("it names no damage");
        }
        List<Damage> damages = new ArrayList<>();
        long last = 0;
        for (JsonNode damage : noted) {
            damages.add(Damage.read(damage));
            last = Math.max(last, damage.path(LAST_INDEX).asLong());
        }
        return new Content(damages, last);
    }

    private static byte[] encode(List<Damage> damages, long last) throws IOException {
        ArrayNode json = JSON.createArrayNode();
        for (Damage damage : damages) {
            ObjectNode written = json.addObject();
            damage.write(written);
            if (damage.kind() == Kind.LOG && last > 0) {
                written.put(LAST_INDEX, last);
            }
        }
        return JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(json);
    }

    private Path name(Kind kind) {
        return DataFiles.damage(raft, kind.apiName());
    }

    /**
     * Adds damage, unless some of its kind is noted. A failure is logged: the node finds the damage again.
     *
     * @return whether it is in the note
     */
    public boolean add(Damage damage) {
        return add(damage, damage.kind() == Kind.LOG ? lastIndex.getAsLong() : 0);
    }

    private synchronized boolean add(Damage damage, long last) {
        try {
            Disk.makeFolders(raft);
            if (!addToFile(damage, last)) {
                Disk.createFile(name(damage.kind()), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                        .close();
                Disk.sync(raft);
            }
            return true;
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, Disk.reason(e));
            return false;
        }
    }

    /** False when the file cannot be written, or is corrupt: it must go on counting as the worst. */
    private boolean addToFile(Damage damage, long last) {
        try {
            SmallFile<Content> note = SmallFile.read(file, DamageNote::decode);
            if (withNames(note).damages().stream().anyMatch(earlier -> earlier.kind() == damage.kind())) {
                return true;
            } else if (note.corruption() != null) {
                return false;
            }
            Content before = note.orElse(new Content(List.of(), 0));
            List<Damage> all =
                    Stream.concat(before.damages().stream(), Stream.of(damage)).toList();
            Disk.replace(file, encode(all, Math.max(before.lastIndex(), last)));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Deletes the note, unless damage was added since it was {@link #read}. */
    public synchronized void delete(List<Damage> expected) throws IOException {
        if (!expected.isEmpty() && read().damages().equals(expected)) {
            Files.deleteIfExists(file);
            for (Kind kind : Kind.values()) {
                Files.deleteIfExists(name(kind));
            }
            Disk.sync(raft);
        }
    }
}
