package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Raft;
import io.trivet.server.raft.storage.AppliedFile;
import io.trivet.server.service.LogLevels;
import io.trivet.testing.Poll;
import io.trivet.testing.Rounds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** A node that is its whole cluster elects itself while it starts. */
class SlowElectionTest {
    /** An election may take longer, even on a quiet machine. */
    private static final Duration TIMEOUT = Duration.ofMillis(1);

    @Test
    void when_theElectionTakesLongerThanItsTimeout_then_theNodeStarts(@TempDir Path folder) throws Exception {
        NodeConfig config = config(folder);
        List<String> fatal = new CopyOnWriteArrayList<>();
        for (int i = 0; i < Rounds.count(5); i++) {
            Node.start(config, new Host((message, cause) -> fatal.add(message), Supervisor.NONE, LogLevels.FIXED, 1))
                    .awaitStart()
                    .close();
        }
        assertEquals(List.of(), fatal);
    }

    /** Without that entry, an observer could not tell it from an earlier leader of the same term. */
    @Test
    void when_itLeadsBeforeJRaftHasStarted_then_itStillAppendsAnEntryInItsTerm(@TempDir Path folder) throws Exception {
        try (TestNode node = new TestNode(folder)) {
            Path raft = folder.resolve("data/raft");
            Poll.until(() -> AppliedFile.read(raft).index() > 0);
            long before = AppliedFile.read(raft).term();
            LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
            SlowStart slow = new SlowStart();
            logging.addTurboFilter(slow);
            try {
                node.restart();
            } finally {
                logging.getTurboFilterList().remove(slow);
            }
            Poll.until(() -> AppliedFile.read(raft).term() > before);
        }
    }

    /** Holds this thread at the end of JRaft's start, until a node leads. */
    private static final class SlowStart extends TurboFilter {
        private final Thread starter = Thread.currentThread();
        private volatile boolean leads;

        @Override
        public FilterReply decide(
                Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable cause) {
            String text = String.valueOf(format);
            if (text.contains("became leader")) {
                leads = true;
            } else if (text.startsWith("Start the RaftGroupService") && starter.equals(Thread.currentThread())) {
                Poll.until(() -> leads);
            }
            return FilterReply.NEUTRAL;
        }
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
                config.trustsNetwork(),
                config.members(),
                config.observers(),
                config.cluster(),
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
                        raft.leaderPriority(),
                        raft.tls()),
                config.auth(),
                config.limits(),
                config.retention(),
                config.storage(),
                config.audit());
    }
}
