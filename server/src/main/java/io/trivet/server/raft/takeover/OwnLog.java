package io.trivet.server.raft.takeover;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeLog;
import com.alipay.sofa.jraft.core.Voters;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.LogManager;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.RaftContext;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reports on this node's log. Thread-safe. */
public final class OwnLog {
    private final RaftContext context;
    private final Store store;
    private final RaftStorage storage;
    private final LeaderConnection connection;
    private final Duration electionTimeout;
    private final Supplier<@Nullable Duration> staleness;

    /** @param staleness the age of the last confirmed read; null before the first */
    public OwnLog(
            RaftContext context,
            Store store,
            RaftStorage storage,
            LeaderConnection connection,
            Duration electionTimeout,
            Supplier<@Nullable Duration> staleness) {
        this.context = context;
        this.store = store;
        this.storage = storage;
        this.connection = connection;
        this.electionTimeout = electionTimeout;
        this.staleness = staleness;
    }

    /** Whether this node leads, or hears a leader: its log may still change then. Does not block. */
    boolean hasLeader() {
        long silence = context.scheduler().nanoTime() - connection.heardAt();
        return context.jraft().isLeader(false) || (!connection.isLost() && silence < electionTimeout.toNanos());
    }

    /**
     * Reads the entries that the store has not applied. They may be many: a node that has crashed applies nothing until it has a leader
     * again. Blocks meanwhile.
     */
    LogReport report() {
        long applied = store.appliedIndex();
        Membership membership = context.members().current();
        long wallMillis = store.wallMillis();
        long firstTerm = context.members().formation().firstTerm();
        LogManager log = NodeLog.of(context.jraft());
        long committed = context.status().get().committedIndex();
        committed = Math.max(committed, context.raftState().appliedIndex());
        long last = log.getLastLogIndex(true);
        TreeMap<Long, LogId> tail = new TreeMap<>();
        for (long index = Math.max(applied + 1, log.getFirstLogIndex()); index <= last; index++) {
            LogEntry entry = log.getEntry(index);
            if (entry == null) {
                throw FailureException.noLeader(context.self() + " cannot read index " + index + " of its log");
            }
            if (index > committed) {
                tail.put(entry.getId().getTerm(), entry.getId());
            }
            if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
                Proposal proposal = ProposalCodec.decode(entry.getData());
                wallMillis = proposal.wallMillis();
                Membership changed = membership(proposal.writes().get(0).command());
                membership = changed == null || entry.getId().getTerm() < firstTerm ? membership : changed;
            }
        }
        ConfigurationEntry voters = Voters.of(context.jraft());
        return new LogReport(
                context.self(),
                context.members().instance(),
                context.jraft().getNodeId().getPeerId().toString(),
                names(voters.getConf()),
                names(voters.getOldConf()),
                membership,
                storage.term(),
                new LogId(committed, log.getTerm(committed)),
                new ArrayList<>(tail.values()),
                store.revision(),
                age(wallMillis),
                hasLeader(),
                storage.shortage());
    }

    private static @Nullable Membership membership(Command command) {
        return command instanceof Command.ChangeMembers change ? change.membership() : null;
    }

    private static List<String> names(Configuration voters) {
        return voters.listPeers().stream().map(PeerId::toString).toList();
    }

    /** A node that has had no leader since its start knows only when its last entry was written. */
    private Duration age(long lastWallMillis) {
        Duration confirmed = staleness.get();
        return confirmed != null
                ? confirmed
                : Duration.ofMillis(Math.max(0, System.currentTimeMillis() - lastWallMillis));
    }
}
