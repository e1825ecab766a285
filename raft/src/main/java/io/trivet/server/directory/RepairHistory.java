package io.trivet.server.directory;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file {@code raft/repairs.json}: a node's last repairs, oldest first. Stateless. */
public final class RepairHistory {
    private static final Logger LOG = LoggerFactory.getLogger(RepairHistory.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Must be at least the highest allowed value of {@code storage.max_repairs_per_day}. */
    private static final int MAX_REPAIRS = 1_000;

    private RepairHistory() {}

    /** Returns the repairs; none if the file is missing or corrupt. */
    public static List<Repair> read(Path raft) throws IOException {
        SmallFile<List<Repair>> file = SmallFile.read(DataFiles.repairs(raft), RepairHistory::decode);
        if (file.corruption() != null) {
            LOG.warn("{} is corrupt, so this node has lost its list of earlier repairs", file.path());
        }
        return file.orElse(List.of());
    }

    private static List<Repair> decode(byte[] bytes) throws IOException {
        List<Repair> repairs = new ArrayList<>();
        for (JsonNode json : JSON.readTree(bytes)) {
            repairs.add(new Repair(
                    Corruption.read(json),
                    Corruption.time(json, "repaired"),
                    IncarnationJson.text(json, "action"),
                    IncarnationJson.text(json, "aside")));
        }
        return repairs;
    }

    /**
     * Adds a repair; it is on disk when this returns.
     *
     * @param from the {@code raft} directory with the earlier repairs
     * @param to the same directory, or the one that will replace it
     */
    public static void add(Path from, Path to, Repair repair) throws IOException {
        List<Repair> repairs = new ArrayList<>(read(from));
        repairs.add(repair);
        ArrayNode json = JSON.createArrayNode();
        for (Repair each : repairs.subList(Math.max(0, repairs.size() - MAX_REPAIRS), repairs.size())) {
            ObjectNode written = json.addObject();
            each.corruption().write(written);
            written.put("repaired", each.repaired().toString())
                    .put("action", each.action())
                    .put("aside", each.aside());
        }
        Disk.replace(
                DataFiles.repairs(to), JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(json));
    }
}
