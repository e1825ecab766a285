package io.trivet.server.folder;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.folder.Damage.Kind;
import io.trivet.statemachine.disk.Disk;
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

    public boolean exists() {
        return Files.exists(file) || !named().isEmpty();
    }

    /** The first damage of each kind, in the order in which it was found. A note that is damaged itself counts as the worst. */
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
        if (!Disk.exists(file)) {
            return JSON.createArrayNode();
        } else if (JSON.readTree(Files.readAllBytes(file)) instanceof ArrayNode noted && !noted.isEmpty()) {
            return noted;
        }
        throw new IOException("it names no damage");
    }

    /** An empty file needs no space, so its name is the note on a full disk. */
    private Path name(Kind kind) {
        return file.resolveSibling(file.getFileName() + "-" + kind.apiName());
    }

    private List<Damage> named() {
        return Stream.of(Kind.values())
                .filter(kind -> Files.exists(name(kind)))
                .map(kind -> at(name(kind), kind, "it found damage (" + kind.apiName() + ") while its disk was full"))
                .toList();
    }

    /** The last index that the log had when its damage was found; 0 if none is noted, and the highest if that is not known. */
    public synchronized long lastIndex() {
        try {
            return Files.exists(name(Kind.LOG))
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
        if (read().stream().anyMatch(earlier -> earlier.kind() == damage.kind())) {
            return true;
        }
        try {
            Disk.makeFolders(Disk.parent(file));
            try {
                ArrayNode json = readFile();
                ObjectNode added = json.addObject();
                damage.write(added);
                if (last > 0) {
                    added.put(LAST_INDEX, last);
                }
                Disk.replace(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(json));
            } catch (IOException e) {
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
