package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Raft;
import io.trivet.testing.Rounds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is its whole cluster elects itself while it starts. */
class SlowElectionTest {
    /** An election may take longer, even on a quiet machine. */
    private static final Duration TIMEOUT = Duration.ofMillis(1);

    @Test
    void when_theElectionTakesLongerThanItsTimeout_then_theNodeStarts(@TempDir Path folder) throws Exception {
        NodeConfig config = config(folder);
        List<String> fatal = new CopyOnWriteArrayList<>();
        for (int i = 0; i < Rounds.count(5, 25); i++) {
            Node.start(config, (message, cause) -> fatal.add(message)).close();
        }
        assertEquals(List.of(), fatal);
    }

    private static NodeConfig config(Path folder) throws Exception {
        TestNode node = new TestNode(folder);
        node.close();
        NodeConfig config = node.config();
        Raft raft = config.raft();
        return new NodeConfig(
                config.nodeId(),
                config.dataDir(),
                config.clusterId(),
                config.members(),
                config.http(),
                new Raft(
                        raft.listen(),
                        TIMEOUT,
                        raft.snapshotInterval(),
                        raft.snapshotLogEntries(),
                        raft.snapshotLogBytes(),
                        raft.readRoundTimeout(),
                        raft.freshnessProbeInterval(),
                        raft.transferTimeout(),
                        raft.lagWarning(),
                        raft.holdLevel(),
                        raft.tls()),
                config.auth(),
                config.limits(),
                config.retention(),
                config.storage(),
                config.audit());
    }
}
