package io.trivet.server.folder;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.statemachine.storage.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The file {@code node.json}: a {@link NodeIdentity} and its checksum. Releases up to 0.5.0 ignore the checksum, and leave it out when
 * they write the file. Stateless.
 */
final class IdentityFile {

    private static final String CHECKSUM = "crc32c";

    /** All that a file without a checksum has. Another name may be that of the checksum, damaged. */
    private static final Set<String> WITHOUT_CHECKSUM =
            Set.of("format", "node_id", "cluster_id", "instance", "origin", "state", "formation");

    private static final String ADVICE = "; replace the node (docs/members.md)";

    private static final ObjectMapper JSON = new ObjectMapper();

    private IdentityFile() {}

    /** On disk when this returns. After a failure the file is as before. */
    static void write(Path file, NodeIdentity identity) throws IOException {
        ObjectNode json = (ObjectNode) JSON.readTree(identity.encode());
        json.put(CHECKSUM, checksum(json));
        Disk.replace(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(json));
    }

    /**
     * @throws IOException when the file cannot be read
     * @throws DataFolderException when it is damaged, or of another format
     */
    static NodeIdentity read(Path file) throws IOException, DataFolderException {
        byte[] bytes = Files.readAllBytes(file);
        try {
            JsonNode json = JSON.readTree(bytes);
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
            throw new DataFolderException("the file " + file + " is damaged: it is not JSON" + ADVICE, e);
        } catch (IOException e) {
            throw new DataFolderException("the file " + file + " is damaged: " + e.getMessage() + ADVICE, e);
        }
    }

    static boolean hasChecksum(Path file) throws IOException {
        return JSON.readTree(Files.readAllBytes(file)).has(CHECKSUM);
    }

    /** Of the JSON without white space, so that only the content counts. */
    private static String checksum(JsonNode json) throws IOException {
        CRC32C sum = new CRC32C();
        sum.update(JSON.writeValueAsBytes(json));
        return HexFormat.of().toHexDigits((int) sum.getValue());
    }

    private static void requireFormat(Path file, JsonNode json) throws DataFolderException {
        int format = json.path("format").asInt(-1);
        String has = "the data folder " + file.getParent() + " has format " + format;
        if (format > NodeIdentity.FORMAT) {
            throw new DataFolderException(
                    has + ", written by a newer version; this one reads up to " + NodeIdentity.FORMAT, null);
        } else if (format < 1) {
            throw new DataFolderException("the file " + file + " does not say whose folder this is", null);
        } else if (format < NodeIdentity.FORMAT) {
            throw new DataFolderException(
                    has + ", which was never released and which this version does not read", null);
        }
    }
}
