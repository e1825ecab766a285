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
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.RaftContext;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.storage.Snapshots;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reports on this node's log. Thread-safe. */
public final class OwnLog {
    private final NodeConfig config;
    private final RaftContext context;
    private final Store store;
    private final RaftStorage storage;
    private final LeaderConnection connection;
    private final Supplier<@Nullable Duration> staleness;
    private final LogManager log;

    /** @param staleness the age of the last confirmed read; null before the first */
    public OwnLog(
            NodeConfig config,
            RaftContext context,
            Store store,
            RaftStorage storage,
            LeaderConnection connection,
            Supplier<@Nullable Duration> staleness) {
        this.config = config;
        this.context = context;
        this.store = store;
        this.storage = storage;
        this.connection = connection;
        this.staleness = staleness;
        this.log = NodeLog.of(context.jraft());
    }

    /**
     * Whether a takeover is applied, and the log was never cut. It has to be cut then, so that a new member gets a snapshot. Otherwise it
     * would get the old cluster's configurations first, and at the address of a lone old voter it could elect itself.
     */
    public boolean beginsWithOldCluster() {
        long firstTerm = context.members().formation().firstTerm();
        return firstTerm > 0 && store.appliedTerm() >= firstTerm && log.getFirstLogIndex() == 1;
    }

    /** Whether this node leads, or hears a leader: its log may still change then. Does not block. */
    boolean hasLeader() {
        long silence = context.scheduler().nanoTime() - connection.heardAt();
        return context.jraft().isLeader(false)
                || (!connection.isLost()
                        && silence < config.raft().electionTimeout().toNanos());
    }

    /**
     * Reads the entries that the store has not applied. They may be many: a node that has crashed applies nothing until it has a leader
     * again. Blocks meanwhile.
     */
    LogReport report() throws IOException {
        long applied = store.appliedIndex();
        Membership membership = store.membership();
        long wallMillis = store.wallMillis();
        long committed = Math.max(
                applied,
                Math.max(context.raftState().appliedIndex(), context.raftState().committedIndex()));
        LogId last = log.getLastLogId(true);
        if (Snapshots.newestIn(storage.folder().resolve("snapshot")) > last.getIndex()) {
            throw changing();
        }
        TreeMap<Long, LogId> tail = new TreeMap<>();
        for (long index = Math.max(applied + 1, log.getFirstLogIndex()); index <= last.getIndex(); index++) {
            LogEntry entry = log.getEntry(index);
            if (entry == null) { // a leader or a snapshot has removed it meanwhile
                throw changing();
            }
            if (index > committed) {
                tail.put(entry.getId().getTerm(), entry.getId());
            }
            if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
                Proposal proposal = ProposalCodec.decode(entry.getData());
                wallMillis = proposal.wallMillis();
                membership = after(membership, proposal.writes().get(0).command(), index);
            }
        }
        boolean isOfFormation = membership.index() > 0
                && last.getTerm() >= context.members().formation().firstTerm();
        ConfigurationEntry voters = Voters.of(context.jraft());
        return new LogReport(
                context.self(),
                context.members().instance(),
                context.jraft().getNodeId().getPeerId().toString(),
                names(voters.getConf()),
                names(voters.getOldConf()),
                isOfFormation ? membership : context.members().current(),
                storage.term(),
                new LogId(committed, log.getTerm(committed)),
                new ArrayList<>(tail.values()),
                store.revision(),
                age(wallMillis),
                hasLeader(),
                config.auth().isOn() || store.accounts().isOn(),
                storage.shortage());
    }

    private FailureException changing() {
        return FailureException.unavailable(Cause.STARTING, "the log of " + context.self() + " is changing");
    }

    /** The members once the store has applied the command at an index. */
    private static Membership after(Membership before, Command command, long index) {
        Membership next = null;
        if (command instanceof Command.TakeOver takeOver) {
            next = takeOver.membership();
        } else if (command instanceof Command.ChangeMembers change
                && change.membership().index() == before.index()) {
            next = change.membership();
        }
        return next == null ? before : new Membership(index, next.members(), next.removed());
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
