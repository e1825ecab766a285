package io.trivet.server.raft.leader;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.peer.LeaderConnection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The terms and leaders that this node has seen; logs each change for the operator. Written only by JRaft's apply
 * thread, in log order; read by any thread.
 */
public final class Leadership {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);
    private static final long NOT_LEADING = -1;

    /** Why this node has stopped leading. */
    public enum End {
        TRANSFER,
        STOP,
        LOSS
    }

    private final Scheduler scheduler;
    private final String self;
    private final Function<Address, @Nullable String> nodeIds;
    private volatile @Nullable List<Address> voters;
    private volatile @Nullable String leader;
    private volatile long term;
    private volatile long leadingTerm = NOT_LEADING;

    private final LeaderConnection connection;
    private final LongConsumer leaderless;
    private final List<Runnable> successionListeners = new CopyOnWriteArrayList<>();
    private volatile ObjLongConsumer<Address> followed = (leader, inTerm) -> {};
    private volatile long exitedTerm;
    /** Why there is no leader, or was none before the last; empty before the first. */
    private String loss = "";

    private long stoppedAt;

    /**
     * @param self the id of this node
     * @param nodeIds returns the id of a peer; null if it is not a member
     * @param connection knows when this node last had a message from a leader
     * @param leaderless receives for how many nanoseconds there was no leader, each time that this node becomes leader
     */
    public Leadership(
            Scheduler scheduler,
            String self,
            Function<Address, @Nullable String> nodeIds,
            LeaderConnection connection,
            LongConsumer leaderless) {
        this.scheduler = scheduler;
        this.self = self;
        this.nodeIds = nodeIds;
        this.connection = connection;
        this.leaderless = leaderless;
    }

    /** The latest term in which this node has seen a leader, 0 before the first. */
    public long term() {
        return term;
    }

    /** The node id of the leader of {@link #term}; null before the first, and if it is no known member. */
    public @Nullable String leader() {
        return leader;
    }

    /** The term for which {@link #isEstablished} holds, negative when it does not. */
    public long leadingTerm() {
        return leadingTerm;
    }

    /**
     * Whether this node leads and has applied an entry of its own term, and so everything that earlier leaders had
     * committed.
     */
    public boolean isEstablished() {
        return leadingTerm != NOT_LEADING;
    }

    /** @param listener runs each time that this node has another leader, or leads itself; must not block */
    public void onSuccession(Runnable listener) {
        successionListeners.add(listener);
    }

    /** @param listener receives each other leader, with its term; must not block */
    public void onFollowing(ObjLongConsumer<Address> listener) {
        followed = listener;
    }

    public void started(long newTerm) {
        term = Math.max(term, newTerm);
        leader = self;
        leadingTerm = newTerm;
        successionListeners.forEach(Runnable::run);
        if (loss.isEmpty()) {
            LOG.info("{} became leader of term {}", self, newTerm);
            return;
        }
        long lastContact = connection.lastContactAt();
        long lostAt = lastContact == 0 || (stoppedAt != 0 && stoppedAt - lastContact > 0) ? stoppedAt : lastContact;
        long nanos = scheduler.nanoTime() - lostAt;
        leaderless.accept(nanos);
        LOG.info(
                "{} became leader of term {} after {} ms without one: {}",
                self,
                newTerm,
                TimeUnit.NANOSECONDS.toMillis(nanos),
                loss);
    }

    /** Records that the process of a term's leader has exited. May be called by any thread. */
    public void leaderExited(long ofTerm) {
        exitedTerm = ofTerm;
    }

    public void stopped(End end, String why) {
        boolean led = isEstablished();
        leadingTerm = NOT_LEADING;
        stoppedAt = scheduler.nanoTime();
        loss = "it lost the leadership: " + why;
        if (!led) {
            LOG.info("{} was elected, but does not lead: {}", self, why);
        } else if (end == End.TRANSFER) {
            LOG.info("{} hands over the leadership of term {}", self, term);
        } else if (end == End.STOP) {
            LOG.info("{} gives up the leadership of term {}, because it stops", self, term);
        } else {
            LOG.warn("{} lost the leadership of term {}: {}", self, term, why);
        }
    }

    public void following(@Nullable Address leader, long newTerm) {
        term = Math.max(term, newTerm);
        this.leader = nodeId(leader);
        LOG.info("{} follows {} in term {}", self, name(leader), newTerm);
        if (leader != null) {
            followed.accept(leader, newTerm);
        }
        successionListeners.forEach(Runnable::run);
    }

    public void leaderGone(@Nullable Address leader, long oldTerm, String why) {
        String reason = oldTerm == exitedTerm ? "the leader's process has ended" : why;
        loss = "it no longer follows " + name(leader) + ": " + reason;
        LOG.info("{} no longer follows {} of term {}: {}", self, name(leader), oldTerm, reason);
    }

    public void votersCommitted(List<Address> committed) {
        voters = committed;
    }

    /** Whether this node has learned yet who votes. */
    public boolean knowsVoters() {
        return voters != null;
    }

    /** Whether a member votes, as far as this node knows. */
    public boolean hasVote(Address peer) {
        List<Address> known = voters;
        return known == null || known.contains(peer);
    }

    /** The node id of a peer, null when there is none or it is not a member. */
    public @Nullable String nodeId(@Nullable Address peer) {
        return peer == null ? null : nodeIds.apply(peer);
    }

    private String name(@Nullable Address peer) {
        String id = nodeId(peer);
        return id == null ? String.valueOf(peer) : id;
    }
}
