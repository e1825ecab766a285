package io.trivet.server.directory;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code raft/archive.json}, which exists while the cluster has an archive. Earlier releases ignore it.
 *
 * @param incarnation the id of the {@link Incarnation} that the archive belongs to
 * @param time the time up to which the archive is complete, or since which it is incomplete
 * @param timeline null if no archiver has named it. Releases before 0.9.0 ignore the field
 */
public record ArchiveNote(
        String incarnation,
        boolean isComplete,
        Instant time,
        @Nullable String timeline) {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveNote.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int FORMAT = 1;

    /**
     * Returns null if the file is missing. An unusable file does not stop the node: it counts as an archive that is
     * incomplete since {@code now}.
     */
    public static @Nullable ArchiveNote read(Path raft, Instant now) {
        Path path = DataFiles.archive(raft);
        try {
            SmallFile<ArchiveNote> file = SmallFile.read(path, ArchiveNote::decode);
            if (file.corruption() == null) {
                return file.content();
            }
            LOG.warn("{} is corrupt, so the archive counts as not complete", path);
        } catch (IOException e) {
            LOG.warn("cannot read {}, so the archive counts as not complete: {}", path, Disk.reason(e));
        }
        return new ArchiveNote("", false, now, null);
    }

    private static ArchiveNote decode(byte[] bytes) throws IOException {
        JsonNode json = JSON.readTree(bytes);
        Instant time = Corruption.time(json, "time");
        if (json.path("format").asInt() != FORMAT || time.isBefore(Instant.EPOCH)) {
            throw new IOException("its format or time is invalid");
        }
        return new ArchiveNote(
                IncarnationJson.text(json, "incarnation"),
                json.path("complete").asBoolean(),
                time,
                json.path("timeline").textValue());
    }

    /** Writes the note; it is on disk when this returns. */
    public void write(Path raft) throws IOException {
        ObjectNode json = JSON.createObjectNode()
                .put("format", FORMAT)
                .put("incarnation", incarnation)
                .put("complete", isComplete)
                .put("time", time.toString());
        if (timeline != null) {
            json.put("timeline", timeline);
        }
        Disk.replace(DataFiles.archive(raft), JSON.writeValueAsBytes(json));
    }

    public static void delete(Path raft) throws IOException {
        Files.deleteIfExists(DataFiles.archive(raft));
        Disk.sync(raft);
    }

    /** Copies the note of a data directory, if it has one, to a {@code raft} directory that replaces its own. */
    public static void copy(Path root, Path newRaft) throws IOException {
        ArchiveNote note = read(DataFiles.raft(root), Instant.now());
        if (note != null) {
            note.write(newRaft);
        }
    }
}
