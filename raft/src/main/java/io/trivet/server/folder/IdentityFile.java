package io.trivet.server.folder;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.UncachedStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code node.json}: a {@link NodeIdentity} and its checksum. Releases up to 0.5.0 ignore the checksum, and leave it out when
 * they write the file. Stateless.
 */
final class IdentityFile {

    private static final Logger LOG = LoggerFactory.getLogger(IdentityFile.class);
    private static final String CHECKSUM = "crc32c";

    /** All that a file without a checksum has. Another name may be that of the checksum, damaged. */
    private static final Set<String> WITHOUT_CHECKSUM =
            Set.of("format", "node_id", "cluster_id", "instance", "origin", "state", "formation");

    private static final String ADVICE = "; replace the node (docs/members.md)";

    private static final ObjectMapper JSON = new ObjectMapper();

    private IdentityFile() {}

    /** A second copy of the file, from which a repair takes it. */
    static Path copyOf(Path file) {
        return file.resolveSibling(file.getFileName() + ".copy");
    }

    /** As {@link #write}, and then the copy. That is never older than the file; after a crash, or on a full disk, there may be none. */
    static void writeBoth(Path file, NodeIdentity identity) throws IOException {
        if (Files.deleteIfExists(copyOf(file))) {
            Disk.sync(Disk.parent(file));
        }
        write(file, identity);
        try {
            write(copyOf(file), identity);
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", copyOf(file), Disk.reason(e));
        }
    }

    /** Whether the file has a checksum, and its copy is the same. */
    static boolean hasCopy(Path file) throws IOException {
        return Disk.exists(copyOf(file)) && Files.mismatch(file, copyOf(file)) < 0;
    }

    /** What is wrong with the file; null when it is sound, or of another format. */
    static @Nullable String damage(Path file) throws IOException {
        try {
            read(file);
            return null;
        } catch (Refusal e) {
            return e.getCause() == null ? null : String.valueOf(e.getMessage()).replace(ADVICE, "");
        } catch (IOException e) {
            if (e instanceof NoSuchFileException || Disk.isUnreadable(e)) {
                return "the file " + file + " cannot be read: " + Disk.reason(e);
            }
            throw e;
        }
    }

    /** On disk when this returns. After a failure the file is as before. */
    static void write(Path file, NodeIdentity identity) throws IOException {
        ObjectNode json = (ObjectNode) JSON.readTree(identity.encode());
        json.put(CHECKSUM, checksum(json));
        Disk.replace(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(json));
    }

    /**
     * @throws IOException when the file cannot be read
     * @throws Refusal when it is damaged, or of another format
     */
    static NodeIdentity read(Path file) throws IOException {
        byte[] bytes = UncachedStream.readAll(file);
        try {
            JsonNode json = JSON.readTree(bytes);
            if (!json.isObject()) {
                throw new IOException("it is empty, or not JSON");
            }
            if (json instanceof ObjectNode object && object.has(CHECKSUM)) {
                String expected = object.remove(CHECKSUM).asText();
                if (!expected.equals(checksum(object))) {
                    throw new IOException("its checksum differs");
                }
                requireFormat(file, json);
            } else {
                requireFormat(file, json);
                if (!json.properties().stream().map(Map.Entry::getKey).allMatch(WITHOUT_CHECKSUM::contains)) {
                    throw new IOException("it has no checksum");
                }
            }
            return NodeIdentity.decode(bytes);
        } catch (JacksonException e) {
            throw Reason.CORRUPT_IDENTITY.because("the file " + file + " is damaged: it is not JSON" + ADVICE, e);
        } catch (IOException e) {
            throw Reason.CORRUPT_IDENTITY.because("the file " + file + " is damaged: " + e.getMessage() + ADVICE, e);
        }
    }

    /** Of the JSON without white space, so that only the content counts. */
    private static String checksum(JsonNode json) throws IOException {
        CRC32C sum = new CRC32C();
        sum.update(JSON.writeValueAsBytes(json));
        return HexFormat.of().toHexDigits((int) sum.getValue());
    }

    private static void requireFormat(Path file, JsonNode json)  {
        int format = json.path("format").asInt(-1);
        String has = "the data folder " + file.getParent() + " has format " + format;
        if (format > NodeIdentity.FORMAT) {
            throw Reason.OTHER_FORMAT.because(has + ", written by a newer version; this one reads up to " + NodeIdentity.FORMAT);
        } else if (format < 1) {
            throw Reason.CORRUPT_IDENTITY.because("the file " + file + " does not say whose folder this is");
        } else if (format < NodeIdentity.FORMAT) {
            throw Reason.OTHER_FORMAT.because(has + ", which was never released and which this version does not read");
        }
    }
}
