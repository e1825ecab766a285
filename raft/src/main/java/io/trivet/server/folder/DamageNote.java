package io.trivet.server.folder;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code raft/damaged}, which says what is wrong with a node's data, so that its next start repairs that. Thread-safe; all methods
 * wait for the disk.
 */
public final class DamageNote {
    private static final Logger LOG = LoggerFactory.getLogger(DamageNote.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;

    DamageNote(Path raft) {
        this.file = raft.resolve("damaged");
    }

    public boolean exists() {
        return Files.exists(file);
    }

    /** The first damage of each kind, in the order in which it was found. A note that is damaged itself counts as the worst. */
    public synchronized List<Damage> read() {
        List<Damage> noted = new ArrayList<>();
        try {
            for (JsonNode damage : JSON.readTree(Files.readAllBytes(file))) {
                noted.add(Damage.read(damage));
            }
            if (!noted.isEmpty()) {
                return noted;
            }
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            LOG.debug("cannot read {}", file, e);
        }
        String detail = "the note " + file + " cannot be read";
        return List.of(Damage.of(Damage.Kind.FORGOTTEN, detail), Damage.of(Damage.Kind.OUTVOTED, detail));
    }

    /**
     * Adds damage, unless some of its kind is noted. A failure is logged: the node finds the damage again.
     *
     * @return whether it is in the note
     */
    public synchronized boolean add(Damage damage) {
        List<Damage> noted = new ArrayList<>(read());
        if (noted.stream().anyMatch(earlier -> earlier.kind() == damage.kind())) {
            return true;
        }
        noted.add(damage);
        ArrayNode json = JSON.createArrayNode();
        noted.forEach(each -> each.write(json.addObject()));
        try {
            Disk.makeFolders(Disk.parent(file));
            Disk.replace(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(json));
            return true;
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, Disk.reason(e));
            return false;
        }
    }

    /** Deletes the note, unless damage was added since it was {@link #read}. */
    public synchronized void delete(List<Damage> expected) throws IOException {
        if (read().equals(expected) && Files.deleteIfExists(file)) {
            Disk.sync(Disk.parent(file));
        }
    }
}
