package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.raft.pace.Pace;
import io.trivet.server.raft.peer.PeerIds;
import io.trivet.server.raft.snapshot.Snapshots;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Translates the configuration into JRaft's options. What is not set here has JRaft's default on purpose. */
final class JRaftOptions {
    private static final int MIB = 1 << 20;

    /**
     * How many messages with entries, of 512 KiB at most, may be in flight to a member. If a member is behind, the
     * leader reads that many from its log at once, whether or not the connection can take them.
     */
    private static final int MAX_IN_FLIGHT_MESSAGES = Pace.PER_ROUND_TRIP;

    /**
     * JRaft waits for each member's connection while it holds its lock. If connecting takes longer, the connection is
     * ready at the next attempt.
     */
    private static final int CONNECT_TIMEOUT_MILLIS = 200;

    private static final Duration INSTALL_SNAPSHOT_TIMEOUT = Duration.ofHours(1);

    private JRaftOptions() {}

    /** @param firstVoters the voters while the log has none; empty when this node has to wait for the log */
    static NodeOptions nodeOptions(
            NodeConfig config,
            MemoryBudget memory,
            List<Address> firstVoters,
            StateMachine stateMachine,
            JRaftParts parts) {
        Path directory = parts.directory();
        NodeOptions options = new NodeOptions();
        options.setInitialConf(
                new Configuration(firstVoters.stream().map(PeerIds::of).toList()));
        options.setFsm(stateMachine);
        options.setLogUri(DataFiles.log(directory).toString());
        options.setRaftMetaUri(DataFiles.meta(directory).toString());
        options.setSnapshotUri(DataFiles.snapshots(directory).toString());
        options.setElectionTimeoutMs(electionMillis(config));
        options.setSnapshotIntervalSecs(0); // SnapshotSchedule decides when
        options.setDisableCli(true);
        options.setSharedSnapshotTimer(true); // otherwise it is a thread that wakes every millisecond
        options.setRpcConnectTimeoutMs(CONNECT_TIMEOUT_MILLIS);
        options.setRpcInstallSnapshotTimeout((int) INSTALL_SNAPSHOT_TIMEOUT.toMillis());
        options.setServiceFactory(parts);
        options.setRaftOptions(raftOptions(config, memory));
        return options;
    }

    private static RaftOptions raftOptions(NodeConfig config, MemoryBudget memory) {
        RaftOptions options = new RaftOptions() {
            // JRaft calls this before each checksum, even on threads that run none of Trivet's other code.
            @Override
            public boolean isEnableLogEntryChecksum() {
                SlicedCrc64.useOnThisThread();
                return super.isEnableLogEntryChecksum();
            }
        };
        options.setSyncMeta(true); // otherwise the node could lose its vote in a power failure and vote twice
        options.setEnableLogEntryChecksum(true);
        options.setApplyBatch(256);
        options.setMaxAppendBufferSize(2 * MIB);
        options.setMaxByteCountPerRpc(Snapshots.PART_BYTES);
        options.setMaxReplicatorInflightMsgs(MAX_IN_FLIGHT_MESSAGES);
        options.setMaxLogsInMemoryBytes(memory.raftLogBytes()); // sofa-jraft #840
        options.setMaxElectionDelayMs(Math.max(1, electionMillis(config) / 2));
        return options;
    }

    private static int electionMillis(NodeConfig config) {
        return Math.toIntExact(config.raft().electionTimeout().toMillis());
    }
}
