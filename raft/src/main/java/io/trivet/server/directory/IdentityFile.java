package io.trivet.server.directory;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.config.Installation;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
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

    /**
     * The only fields that a file without a checksum may have. Any other name may be the checksum's name, corrupted.
     */
    private static final Set<String> WITHOUT_CHECKSUM =
            Set.of("format", "node_id", "cluster_id", "instance", "origin", "state", "formation");

    private static final ObjectMapper JSON = new ObjectMapper();

    private IdentityFile() {}

    /**
     * Writes the file as {@link #write} does, and then its copy. The copy is never older than the file; after a crash,
     * or on a full disk, it may be missing.
     */
    static void writeBoth(Path root, NodeIdentity identity) throws IOException {
        Path copy = DataFiles.identityCopy(root);
        if (Files.deleteIfExists(copy)) {
            Disk.sync(root);
        }
        write(DataFiles.identity(root), identity);
        try {
            write(copy, identity);
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", copy, Disk.reason(e));
        }
    }

    /** Whether the file has a checksum, and its copy is the same. */
    static boolean hasCopy(Path root) throws IOException {
        Path copy = DataFiles.identityCopy(root);
        return Disk.exists(copy) && Files.mismatch(DataFiles.identity(root), copy) < 0;
    }

    /**
     * The content of the file, or else of its copy; null when the file is missing, and no intact copy exists.
     *
     * @throws Refusal when neither can be used
     */
    static @Nullable NodeIdentity readEither(Path root) throws IOException {
        SmallFile<NodeIdentity> file = read(DataFiles.identity(root));
        NodeIdentity identity = file.content() != null
                ? file.content()
                : read(DataFiles.identityCopy(root)).content();
        if (identity == null && file.corruption() != null) {
            throw (file.isUnreadable() ? Reason.STORAGE : Reason.CORRUPT_IDENTITY)
                    .because(file.problem() + "; replace the node (" + Installation.file("docs/members.md") + ")");
        }
        return identity;
    }

    /** Writes one file, which is on disk when this returns. After a failure the file is unchanged. */
    static void write(Path file, NodeIdentity identity) throws IOException {
        ObjectNode json = (ObjectNode) JSON.readTree(identity.encode());
        json.put(CHECKSUM, checksum(json));
        Disk.replace(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(json));
    }

    /** @throws Refusal when it is of another format */
    static SmallFile<NodeIdentity> read(Path file) throws IOException {
        return SmallFile.read(file, bytes -> {
            if (!(parse(bytes) instanceof ObjectNode json)) {
                throw new IOException("it is empty, or not JSON");
            }
            JsonNode expected = json.remove(CHECKSUM);
            if (expected != null && !expected.asText().equals(checksum(json))) {
                throw new IOException("its checksum differs");
            }
            requireFormat(file, json);
            if (expected == null
                    && !json.properties().stream().map(Map.Entry::getKey).allMatch(WITHOUT_CHECKSUM::contains)) {
                throw new IOException("it has no checksum");
            }
            return NodeIdentity.decode(bytes);
        });
    }

    private static JsonNode parse(byte[] bytes) throws IOException {
        try {
            return JSON.readTree(bytes);
        } catch (JacksonException e) {
            throw new IOException("it is not JSON", e);
        }
    }

    /** The checksum of the JSON without white space, so that only the content counts. */
    private static String checksum(JsonNode json) throws IOException {
        CRC32C sum = new CRC32C();
        sum.update(JSON.writeValueAsBytes(json));
        return HexFormat.of().toHexDigits((int) sum.getValue());
    }

    private static void requireFormat(Path file, JsonNode json) {
        int format = json.path("format").asInt(-1);
        String has = "the data directory " + file.getParent() + " has format " + format;
        if (format > NodeIdentity.FORMAT) {
            throw Reason.OTHER_FORMAT.because(
                    has + ", written by a newer version; this one reads up to " + NodeIdentity.FORMAT);
        } else if (format < 1) {
            throw Reason.CORRUPT_IDENTITY.because("the file " + file + " does not say whose directory this is");
        } else if (format < NodeIdentity.FORMAT) {
            throw Reason.OTHER_FORMAT.because(has + ", which was never released and which this version does not read");
        }
    }
}
