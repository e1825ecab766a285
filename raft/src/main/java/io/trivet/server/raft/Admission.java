package io.trivet.server.raft;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.IdentityRules;
import io.trivet.server.raft.join.ClusterJoin;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.rejoin.RemovedDirectory;
import io.trivet.server.raft.repair.Position;
import io.trivet.server.raft.repair.PositionExchange;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.server.transport.HostResolver;
import io.trivet.statemachine.Store;
import java.io.IOException;
import java.util.concurrent.ExecutorService;

/**
 * The result of the fourth phase of a start: the node is part of a cluster, and no member has evidence that it has lost
 * writes. It listens to the other members, but still refuses all Raft messages.
 */
public record Admission(
        Store store,
        RaftStorage storage,
        PeerService peers,
        MemberNetwork network,
        Members members,
        PositionExchange positions) {
    /**
     * This node's state while it starts. The vote is read live, as the only voter of a cluster elects itself while
     * JRaft starts.
     */
    private record Starting(Position position, RaftStorage storage) implements PositionExchange.Self {
        @Override
        public boolean hasVoted() {
            return storage.hasVoted();
        }
    }

    /**
     * With {@code cluster.rejoin}, replaces the data directory of a removed member. Must run before any other use of
     * its files.
     *
     * @throws Refusal when the node knows that it was removed, and it was not added again
     */
    public static void renewIfRemoved(LocalNode local) throws IOException, InterruptedException {
        DataDirectory directory = local.directory();
        if (local.config().cluster().rejoins()) {
            try (MemberNetwork network = local.network(new PeerService(local))) {
                RemovedDirectory.moveAsideIfAdded(
                        local.scheduler(), local.config(), directory, network.transport(), local.waiting());
            }
        }
        IdentityRules.requireNotRemoved(directory.identity(), directory.root());
    }

    /**
     * Joins or forms a cluster unless the node has one, which may take forever. Then asks the members for its
     * acknowledged position.
     *
     * @throws Refusal as {@link JoinRules} and {@link PositionExchange} decide
     */
    public static Admission await(LocalNode local, Store store, StorageSpace space, Position position)
            throws IOException, InterruptedException {
        Scheduler scheduler = local.scheduler();
        NodeConfig config = local.config();
        DataDirectory directory = local.directory();
        PeerService peers = new PeerService(local);
        MemberNetwork network = local.opened(local.network(peers));
        network.listen();
        ExecutorService names = scheduler.pool("trivet-names", 1);
        names.execute(new ReachableCheck(config, HostResolver::lookUp));
        names.shutdown();

        Members members = ClusterJoin.join(
                scheduler, config, directory, store, network.transport(), local.formingOrder(), local.waiting());
        String group = members.incarnation().groupId(config.clusterId());
        network.admitted(group, members::counted);
        peers.admitted(group);

        DiskHealth health = new DiskHealth(scheduler);
        health.onCorruption(directory.corruptionNote()::add);
        RaftStorage storage =
                local.opened(new RaftStorage(scheduler, space, directory.raft(), store, health, local.metrics()));
        PositionExchange positions = local.opened(new PositionExchange(
                scheduler,
                config,
                directory.raft(),
                members,
                store,
                network.transport(),
                new Starting(position, storage)));
        peers.handle(PeerRequest.Kind.MARKS, positions::respond);
        positions.requireNoLostWrites();
        return new Admission(store, storage, peers, network, members, positions);
    }
}
