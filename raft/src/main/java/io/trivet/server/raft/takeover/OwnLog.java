package io.trivet.server.raft.takeover;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.RaftLog;
import io.trivet.server.raft.node.Voters;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.TokenVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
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
    private final LongSupplier clusterMillis;
    private final RaftLog log;
    private Membership members = Membership.NONE;
    private Membership committed = Membership.NONE;
    private @Nullable EntryId membersAt;

    /**
     * @param staleness the age of the last confirmed read; null before the first
     * @param clusterMillis the cluster's time, as this node counts it
     */
    public OwnLog(
            NodeConfig config,
            RaftContext context,
            Store store,
            RaftStorage storage,
            LeaderConnection connection,
            Supplier<@Nullable Duration> staleness,
            LongSupplier clusterMillis) {
        this.clusterMillis = clusterMillis;
        this.config = config;
        this.context = context;
        this.store = store;
        this.storage = storage;
        this.connection = connection;
        this.staleness = staleness;
        this.log = context.node().log();
    }

    /**
     * Whether a takeover is applied, and the log was never compacted. It has to be compacted then, so that a new member
     * gets a snapshot. Otherwise it would get the old cluster's configurations first, and at the address of a lone old
     * voter it could elect itself.
     */
    public boolean beginsWithOldCluster() {
        long firstTerm = context.members().incarnation().firstTerm();
        return firstTerm > 0 && store.appliedTerm() >= firstTerm && log.firstIndex() == 1;
    }

    /** Whether this node leads, or is in contact with a leader: its log may still change then. Does not block. */
    public boolean hasLeader() {
        return context.node().isLeader() || !connection.isLost();
    }

    /**
     * The members as the log has them, including this node. Without a leader that may be more than the store knows.
     * Blocks while it reads the entries between the two, once for each last entry.
     */
    public Membership members() {
        return hasLeader() ? withSelf(context.members().current()) : loggedMembers();
    }

    /**
     * Like {@link #members()}, but always reads the log: a lone voter that has just elected itself has not applied its
     * log yet.
     */
    public synchronized Membership loggedMembers() {
        EntryId last = log.last();
        if (!last.equals(membersAt)) {
            LogTail tail = LogTail.read(log, last.index(), store);
            members = tail == null ? withSelf(context.members().current()) : members(tail, last);
            committed = tail == null ? committed : tail.committed();
            membersAt = tail == null ? null : last;
        }
        return members;
    }

    /** The newest members that the log shows as committed. Blocks like {@link #members()}. */
    public synchronized Membership committedMembers() {
        loggedMembers();
        return committed;
    }

    private Membership members(LogTail tail, EntryId last) {
        boolean isOfIncarnation = tail.membership().index() > 0
                && last.term() >= context.members().incarnation().firstTerm();
        return withSelf(isOfIncarnation ? tail.membership() : context.members().current());
    }

    /**
     * Adds this node to the members if they lack it. A new member first receives a snapshot, which may be older than
     * the entry that has added it.
     */
    private Membership withSelf(Membership known) {
        String instance = context.members().instance();
        Member listed = known.member(context.self());
        if (known.removed().contains(instance)
                || (listed != null
                        && (listed.instance().isEmpty() || listed.instance().equals(instance)))) {
            return known;
        }
        List<Member> all = new ArrayList<>(known.members());
        List<String> removed = new ArrayList<>(known.removed());
        if (listed != null) {
            all.remove(listed);
            removed.add(listed.instance());
        }
        all.add(Members.unjoined(config.self()).joined(instance));
        return new Membership(known.index(), all, removed);
    }

    /**
     * Reads the entries that the store has not applied. Blocks meanwhile.
     *
     * @param token the token with which an operator asks for the takeover; null for a root token, and where none is
     *     needed
     * @param obstacle as in {@link LogReport}
     */
    LogReport report(@Nullable TokenVersion token, String obstacle) throws IOException {
        long committed = Math.max(
                store.appliedIndex(),
                Math.max(context.raftState().appliedIndex(), context.raftState().committedIndex()));
        EntryId last = log.lastSynced();
        LogTail tail = LogTail.read(log, last.index(), store);
        if (tail == null || DataFiles.newestSnapshot(DataFiles.snapshots(storage.directory())) > last.index()) {
            throw FailureException.unavailable(Cause.STARTING, "the log of " + context.self() + " is changing");
        }
        long now = Math.max(tail.clusterMillis(), clusterMillis.getAsLong());
        boolean isInvalid = token != null && tail.isInvalid(token, store.accounts(), now);
        // A newcomer cannot be elected by the voters of its predecessor's time.
        Voters voters = tail.membership()
                        .hasOtherInstance(context.self(), context.members().instance())
                ? new Voters(List.of(), List.of())
                : context.node().voters();
        return new LogReport(
                context.self(),
                context.members().instance(),
                context.node().self().toString(),
                names(voters.current()),
                names(voters.old()),
                members(tail, last),
                storage.term(),
                new EntryId(committed, log.term(committed)),
                tail.lastOfTerms().stream()
                        .filter(entry -> entry.index() > committed)
                        .toList(),
                store.revision(),
                age(tail.wallMillis()),
                hasLeader(),
                config.auth().isOn()
                        || store.accounts().isOn()
                        || store.accounts().hasRoot()
                        || tail.mayEnableTokens(),
                context.status().shortage(),
                now,
                isInvalid,
                obstacle);
    }

    private static List<String> names(List<Address> voters) {
        return voters.stream().map(Address::toString).toList();
    }

    /**
     * The age of this node's data. A node that has had no leader since its start knows only when its last entry was
     * written.
     */
    private Duration age(long lastWallMillis) {
        Duration confirmed = staleness.get();
        return confirmed != null
                ? confirmed
                : Duration.ofMillis(Math.max(0, System.currentTimeMillis() - lastWallMillis));
    }
}
