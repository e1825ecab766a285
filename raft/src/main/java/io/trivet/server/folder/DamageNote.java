package io.trivet.server.folder;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.folder.Damage.Kind;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.Shortage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code raft/damaged}, which says what is wrong with a node's data, so that its next start repairs that. Thread-safe; all methods
 * wait for the disk.
 */
public final class DamageNote {
    private static final Logger LOG = LoggerFactory.getLogger(DamageNote.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final String LAST_INDEX = "last_index";

    private final Path file;
    private volatile LongSupplier lastIndex = () -> 0;

    DamageNote(Path raft) {
        this.file = raft.resolve("damaged");
    }

    /** @param log its last index is noted with its damage, which may later look like a write that a crash has torn */
    public void track(LongSupplier log) {
        lastIndex = log;
    }

    /** For a metric: it does not wait for a shortage to pass, and says no then. */
    public boolean exists() {
        return Files.exists(file) || Stream.of(Kind.values()).map(this::name).anyMatch(Files::exists);
    }

    /**
     * The first damage of each kind, in the order in which it was found. A note that is damaged itself counts as the worst.
     *
     * @throws UncheckedIOException when it cannot be read for another reason
     */
    public synchronized List<Damage> read() {
        List<Damage> noted = new ArrayList<>();
        try {
            for (JsonNode damage : readFile()) {
                noted.add(Damage.read(damage));
            }
        } catch (IOException e) {
            LOG.debug("cannot read {}", file, e);
            String detail = "the note " + file + " cannot be read";
            noted = new ArrayList<>(List.of(at(file, Kind.FORGOTTEN, detail), at(file, Kind.OUTVOTED, detail)));
        }
        noted.addAll(named());
        return noted;
    }

    private static Damage at(Path file, Kind kind, String detail) {
        return new Damage(kind, detail, Instant.ofEpochMilli(file.toFile().lastModified()));
    }

    private ArrayNode readFile() throws IOException {
        byte[] bytes = readBytes();
        if (bytes == null) {
            return JSON.createArrayNode();
        } else if (JSON.readTree(bytes) instanceof ArrayNode noted && !noted.isEmpty()) {
            return noted;
        }
        throw new IOException("it names no damage");
    }

    /** Only a failure that proves corruption is a checked one. */
    private byte @Nullable [] readBytes() throws IOException {
        try {
            return SmallFile.read(file);
        } catch (IOException e) {
            if (Disk.isUnreadable(e)) {
                throw e;
            }
            throw unread(file, e);
        }
    }

    private static boolean exists(Path path) {
        try {
            return Shortage.outlast(() -> Disk.exists(path));
        } catch (IOException e) {
            throw unread(path, e);
        }
    }

    private static UncheckedIOException unread(Path path, IOException e) {
        return new UncheckedIOException("cannot read " + path + ": " + Disk.reason(e), e);
    }

    /** An empty file needs no space, so its name is the note on a full disk. */
    private Path name(Kind kind) {
        return file.resolveSibling(file.getFileName() + "-" + kind.apiName());
    }

    private List<Damage> named() {
        return Stream.of(Kind.values())
                .filter(kind -> exists(name(kind)))
                .map(kind -> at(name(kind), kind, "it found damage (" + kind.apiName() + ") while its disk was full"))
                .toList();
    }

    /** The last index that the log had when its damage was found; 0 if none is noted, and the highest if that is not known. */
    public synchronized long lastIndex() {
        try {
            return exists(name(Kind.LOG))
                    ? Long.MAX_VALUE
                    : readFile().findValues(LAST_INDEX).stream()
                            .mapToLong(JsonNode::asLong)
                            .max()
                            .orElse(0);
        } catch (IOException e) {
            return Long.MAX_VALUE;
        }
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
            Disk.makeFolders(Disk.parent(file));
            try {
                if (read().stream().anyMatch(earlier -> earlier.kind() == damage.kind())) {
                    return true;
                }
                ArrayNode json = readFile();
                ObjectNode added = json.addObject();
                damage.write(added);
                if (last > 0) {
                    added.put(LAST_INDEX, last);
                }
                Disk.replace(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(json));
            } catch (IOException | UncheckedIOException e) {
                Disk.createFile(name(damage.kind()), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                        .close();
                Disk.sync(Disk.parent(file));
            }
            return true;
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, Disk.reason(e));
            return false;
        }
    }

    /** Deletes the note, unless damage was added since it was {@link #read}. */
    public synchronized void delete(List<Damage> expected) throws IOException {
        if (!expected.isEmpty() && read().equals(expected)) {
            Files.deleteIfExists(file);
            for (Kind kind : Kind.values()) {
                Files.deleteIfExists(name(kind));
            }
            Disk.sync(Disk.parent(file));
        }
    }
}
