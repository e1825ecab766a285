package io.trivet.server.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.raft.membership.ClusterAdmin;
import io.trivet.server.raft.membership.RaftContext;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Integrity;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.storage.RaftStorage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's cluster, for its {@link DiskMonitor}. Thread-safe; nothing blocks. */
final class MonitoredCluster implements DiskMonitor.Cluster {

    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

    private final RaftContext context;
    private final ClusterAdmin admin;
    private final RaftStorage storage;
    private final Duration electionTimeout;

    MonitoredCluster(RaftContext context, ClusterAdmin admin, RaftStorage storage, Duration electionTimeout) {
        this.context = context;
        this.admin = admin;
        this.storage = storage;
        this.electionTimeout = electionTimeout;
    }

    @Override
    public boolean isLeader() {
        return admin.isLeader();
    }

    @Override
    public long heldUpNanos() {
        return storage.holdsUpFor(storage.commitIndex());
    }

    @Override
    public CompletableFuture<DiskMonitor.Voters> ask() {
        return context.ask().thenApply(status -> {
            List<MemberView> voters = status.members().stream()
                    .filter(view -> admin.hasVote(view.member()))
                    .toList();
            List<MemberView> answering = voters.stream()
                    .filter(view -> !view.member().id().equals(context.self()))
                    .filter(view -> view.status().role() == Role.FOLLOWER
                            || view.status().role() == Role.LEADER)
                    .toList();
            List<MemberView> sound = answering.stream()
                    .filter(view -> view.status().fault().isEmpty())
                    .toList();
            int waiting = (int) answering.stream().filter(this::exitsLater).count();
            return new DiskMonitor.Voters(admin.own(), sound, answering.size(), waiting, voters.size() / 2 + 1);
        });
    }

    private boolean exitsLater(MemberView voter) {
        Integrity integrity = voter.status().integrity();
        return integrity != null && integrity.isDamaged() && voter.member().id().compareTo(context.self()) > 0;
    }

    @Override
    public void handOver(@Nullable MemberView to, Duration patience) {
        Deadline deadline = Deadline.after(electionTimeout.multipliedBy(2).plus(patience), context.scheduler());
        admin.abdicate(to == null ? null : to.member(), patience, deadline).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn(
                        "nobody took over the leadership: {}",
                        Threads.unwrap(failure).getMessage());
            }
        });
    }
}
