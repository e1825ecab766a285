package io.trivet.torture.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.IdleNode;
import io.trivet.torture.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AlarmsTest {

    private static final String REPAIR = "WARN  SelfRepair - it repairs itself: a checksum is wrong";

    private final Alarms alarms = new Alarms();

    @TempDir
    Path directory;

    @Test
    void when_aNodeRepairsItself_then_onlyAFaultOfItsOwnAtThatTimeExcusesIt() throws IOException {
        NodeProcess hit = IdleNode.in(directory, "node1");
        NodeProcess spared = IdleNode.in(directory, "node2");
        log(hit, REPAIR + " before");
        log(hit, REPAIR);
        log(spared, "INFO  Node - node2 has started");
        log(spared, REPAIR);
        alarms.excuse(hit, 1);
        log(hit, REPAIR + " after");

        assertEquals(
                List.of("node1: " + REPAIR + " before", "node1: " + REPAIR + " after", "node2: " + REPAIR),
                alarms.unexcused(List.of(hit, spared)));
    }

    @Test
    void when_onlyTheDataDirectoryShowsARepair_then_itIsFound() throws IOException {
        NodeProcess node = IdleNode.in(directory, "node1");
        assertEquals(List.of(), alarms.unexcused(List.of(node)));

        Path repairs = Files.createDirectories(node.dataDir().resolve("raft")).resolve("repairs.json");
        Files.writeString(repairs, "[{}]");
        assertEquals(List.of("node1 has a record of repairs: " + repairs), alarms.unexcused(List.of(node)));

        alarms.excuse(node, 0);
        assertEquals(List.of(), alarms.unexcused(List.of(node)));
    }

    private void log(NodeProcess node, String line) throws IOException {
        Files.writeString(
                directory.resolve(node.id() + ".log"),
                line + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
