package io.trivet.server.raft;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.Repair;
import io.trivet.server.directory.RepairHistory;
import io.trivet.server.raft.admin.ClusterAdmin;
import io.trivet.server.raft.check.ReplicaCheck;
import io.trivet.server.raft.check.Scrubber;
import io.trivet.server.raft.health.RepairMetrics;
import io.trivet.server.raft.node.RaftLog;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.repair.Donor;
import io.trivet.server.raft.repair.Position;
import io.trivet.server.raft.repair.PositionExchange;
import io.trivet.server.raft.snapshot.RaftSnapshots;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a running node from serving or voting with wrong data: opens the packages {@code check} and {@code repair}, and stops the node when
 * they prove that it has lost writes, or differs from the others. Stateless.
 */
final class IntegrityGuard {
    private IntegrityGuard() {}

    /**
     * Must be called before the node takes part in Raft.
     *
     * @param isolate stops this node from taking part in Raft, and from serving linearizable reads
     */
    static ReplicaCheck start(
            LocalNode local,
            Admission admitted,
            RaftContext context,
            RaftSnapshots snapshots,
            ClusterAdmin admin,
            Runnable isolate)
            throws IOException {
        DataDirectory directory = local.directory();
        Store store = admitted.store();
        RaftStorage storage = admitted.storage();
        PositionExchange positions = admitted.positions();
        ExecutorService threads = local.scheduler().pool("trivet-donor", 2);
        local.opened(threads::shutdown);
        directory.corruptionNote().track(storage.logFiles()::lastIndex);
        Consumer<Corruption> stop = corruption -> {
            isolate.run();
            Threads.execute(threads, () -> {
                storage.health().reportCorruption(corruption);
                directory.corruptionNote().add(corruption); // another corruption may have been reported first
                local.fatal().halt(corruption.detail() + "; start the node again, and it repairs itself", null);
            });
        };
        positions.start(
                new Running(context, storage, store, context.node().log()),
                detail -> stop.accept(Corruption.of(Corruption.Kind.FORGOTTEN, detail)));
        context.leadership().onFollowing((leader, term) -> positions.acknowledged(leader, term, 0));

        Scrubber scrubber = new Scrubber(directory, store, storage);
        Supplier<List<MemberView>> voters = () -> context.ask().join().members().stream()
                .filter(view -> admin.hasVote(view.member()))
                .toList();
        ReplicaCheck check = local.opened(new ReplicaCheck(
                new ReplicaCheck.Replica(
                        local.scheduler(),
                        context.self(),
                        DataFiles.snapshots(directory.raft()),
                        storage.health(),
                        storage.space(),
                        scrubber,
                        voters,
                        stop),
                store));
        check.start();
        List<Repair> repairs = RepairHistory.read(directory.raft());
        Repair last = repairs.isEmpty() ? null : repairs.get(repairs.size() - 1);
        context.status().reportIntegrity(check::state, last);
        RepairMetrics.register(local.metrics(), scrubber, check, last);
        admitted.peers()
                .donate(
                        Donor.of(
                                context,
                                storage,
                                snapshots,
                                store,
                                positions,
                                local.directory().identity().fence()),
                        threads);
        return check;
    }

    private record Running(RaftContext context, RaftStorage storage, Store store, RaftLog log)
            implements PositionExchange.Self {
        /**
         * The store has a snapshot of the leader before the log knows of it. The term is read last: a later one may
         * truncate the log.
         */
        @Override
        public Position position() {
            long lastIndex = Math.max(log.lastIndex(), store.appliedIndex());
            return new Position(storage.term(), lastIndex);
        }

        @Override
        public boolean hasVoted() {
            return storage.hasVoted();
        }

        @Override
        public @Nullable String leader() {
            return context.members().nodeId(context.raftState().leader());
        }
    }
}
