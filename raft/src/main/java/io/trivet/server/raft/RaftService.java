package io.trivet.server.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.raft.admin.ClusterAdmin;
import io.trivet.server.raft.election.ContactState;
import io.trivet.server.raft.election.Elections;
import io.trivet.server.raft.read.LogPages;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.takeover.Takeovers;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.command.CorruptException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in the cluster, as the services use it. {@link RaftStart} builds it. Thread-safe.
 *
 * @param log for writes and for linearizable reads
 * @param pages the applied entries of the log
 * @param cluster the members and their leader
 * @param takeovers turns the surviving members into a cluster of their own
 * @param digests of the store's files, as the snapshots have computed them
 */
public record RaftService(
        ReplicatedLog log,
        LogPages pages,
        ClusterAdmin cluster,
        MemberReports reports,
        Takeovers takeovers,
        KnownDigests digests,
        RaftContext context,
        RaftStorage storage,
        Elections elections,
        NodeConfig.Raft config)
        implements ClusterContact, SpaceLeft {
    private static final Logger LOG = LoggerFactory.getLogger(RaftService.class);

    @Override
    public long compactionGoal() {
        return context.space().compactionGoal();
    }

    @Override
    public String fullestMember() {
        return context.space().fullestMember();
    }

    @Override
    public @Nullable Duration staleness() {
        return log.staleness();
    }

    @Override
    public String hang() {
        return storage.health().hang();
    }

    /** Reports a corrupt file of the store. See {@code DiskMonitor} for when the node exits. */
    public void reportCorruption(CorruptException found) {
        storage.health().reportCorruption(found);
    }

    @Override
    public ContactState contact() {
        return elections.contact();
    }

    /**
     * Makes another member the leader if this node leads. Until then, writes wait for it; nothing is refused. Blocks, at
     * most for about the configured transfer timeout.
     */
    public void handOver() {
        Duration timeout = config.transferTimeout();
        context.placement().withdraw();
        try {
            cluster.handOverLeadership(timeout.dividedBy(3), Deadline.after(timeout, context.scheduler()))
                    .get(timeout.toMillis() + 500, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            LOG.info("no member took over the leadership: {}", cause == null ? e.getMessage() : cause.getMessage());
        } catch (TimeoutException e) {
            LOG.info("no member took over the leadership in time");
        }
    }
}
