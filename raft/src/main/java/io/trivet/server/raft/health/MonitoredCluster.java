package io.trivet.server.raft.health;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.raft.admin.ClusterAdmin;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.RaftStorage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's cluster, for its {@link DiskMonitor}. Thread-safe; nothing blocks. */
record MonitoredCluster(RaftContext context, ClusterAdmin admin, RaftStorage storage, Duration electionTimeout)
        implements DiskMonitor.Cluster {

    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

    @Override
    public boolean isLeader() {
        return admin.isLeader();
    }

    @Override
    public long heldUpNanos() {
        return storage.log().holdsUpFor(storage.commitIndex());
    }

    @Override
    public CompletableFuture<DiskMonitor.Voters> ask() {
        return context.ask().thenApply(status -> {
            List<MemberView> voters = status.members().stream()
                    .filter(view -> admin.hasVote(view.member()))
                    .toList();
            return voters(context.self(), admin.own(), voters);
        });
    }

    /** @param all the voters, including this node if it is one */
    static DiskMonitor.Voters voters(String self, MemberStatus own, List<MemberView> all) {
        List<MemberView> responding = all.stream()
                .filter(view -> !view.member().id().equals(self))
                .filter(view ->
                        view.status().role() == Role.FOLLOWER || view.status().role() == Role.LEADER)
                .toList();
        List<MemberView> working = responding.stream()
                .filter(view -> view.status().canAcknowledge())
                .toList();
        List<MemberView> healthy =
                working.stream().filter(view -> view.status().fault().isEmpty()).toList();
        List<MemberView> waiting = working.stream()
                .filter(view -> view.status().isCorrupt() && view.member().id().compareTo(self) > 0)
                .toList();
        return new DiskMonitor.Voters(own, healthy, responding.size(), waiting, all.size() / 2 + 1);
    }

    @Override
    public void handOver(@Nullable MemberView to, Duration drainTimeout) {
        Deadline deadline = Deadline.after(electionTimeout.multipliedBy(2).plus(drainTimeout), context.scheduler());
        admin.abdicate(to == null ? null : to.member(), drainTimeout, deadline).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn(
                        "no member took over the leadership: {}",
                        Threads.unwrap(failure).getMessage());
            }
        });
    }
}
