package io.trivet.server.raft.membership;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Incarnation;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members as this node knows them: those in the log or, while it has none, those that formed the cluster. A node
 * that was added later uses the list in its configuration until it has the log, since the founders may have moved.
 * Thread-safe.
 */
public final class Members {
    private final Store store;
    private final Incarnation incarnation;
    private final String instance;
    private final Membership first;
    private volatile Addressed last;
    private volatile Membership committed = Membership.NONE;
    private volatile boolean hasData;

    /** @param instance identifies this node's data directory */
    public Members(Store store, Incarnation incarnation, String instance, NodeConfig config) {
        this.store = store;
        this.incarnation = incarnation;
        this.instance = instance;
        this.first = new Membership(
                0,
                incarnation.hasFounder(instance)
                        ? incarnation.members()
                        : config.members().stream().map(Members::unjoined).toList(),
                List.of());
        this.last = Addressed.of(first);
    }

    /** The cluster incarnation: how the cluster was formed. */
    public Incarnation incarnation() {
        return incarnation;
    }

    /** Identifies this node's data directory. */
    public String instance() {
        return instance;
    }

    /**
     * The current members. Until the store has applied a takeover, its members are those of the old cluster, and do not
     * count.
     */
    public Membership current() {
        boolean isOfIncarnation = store.appliedTerm() >= incarnation.firstTerm();
        Membership stored = store.membership();
        return isOfIncarnation && stored.index() > 0 ? stored : first;
    }

    /**
     * Whether the store has reached the entry that made this node a member. Before that it is empty, or has a state
     * that was already outdated when this node joined.
     */
    public boolean hasData() {
        if (!hasData && store.membership().knows(instance)) {
            hasData = true;
        }
        return hasData;
    }

    /** The term of the last applied entry. Read after {@link #current}, it is at least that of the list. */
    public long appliedTerm() {
        return store.appliedTerm();
    }

    /** Called before this node asks for votes, with the members that its log shows as committed. */
    public void standsWith(Membership inLog) {
        committed = inLog;
    }

    /**
     * The members whose votes and acknowledgements this node may count. Raft takes the voters from the log. So until a candidate has applied
     * its log, the store may still list an instance whose vote another one has by now.
     */
    public Membership counted() {
        Membership inLog = committed;
        Membership applied = current();
        return inLog.index() > applied.index() ? inLog : applied;
    }

    /** All members, with their addresses. */
    public List<NodeConfig.Member> list() {
        return addressed().members;
    }

    public NodeConfig.@Nullable Member find(@Nullable String id) {
        return list().stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /** The node id of a peer, null when there is none or it is not a member. */
    public @Nullable String nodeId(@Nullable Address peer) {
        return peer == null ? null : addressed().ids.get(peer);
    }

    /** Whether a member is at a Raft address. */
    public boolean has(Address peer) {
        return nodeId(peer) != null;
    }

    /** The Raft addresses of all members that vote, or will, except the given one. */
    public List<Address> otherVoters(String id) {
        return list().stream()
                .filter(member -> !member.id().equals(id) && !isObserver(member.id()))
                .map(NodeConfig.Member::raft)
                .toList();
    }

    /** The Raft addresses of all members except the given one. */
    public List<Address> others(String id) {
        return list().stream()
                .filter(member -> !member.id().equals(id))
                .map(NodeConfig.Member::raft)
                .toList();
    }

    /** Whether a member never votes. */
    public boolean isObserver(String id) {
        Member member = current().member(id);
        return member != null && member.observer();
    }

    /** The current members with parsed addresses. Cached, as every forwarded write needs them. */
    private Addressed addressed() {
        Membership now = current();
        Addressed known = last;
        if (!known.of.equals(now)) {
            known = Addressed.of(now);
            last = known;
        }
        return known;
    }

    /** The voters while the log has none: those that formed the cluster, if this node was one of them. A takeover has a log. */
    public List<Address> firstVoters() {
        return incarnation.takeover() == null && incarnation.hasFounder(instance)
                ? incarnation.members().stream().map(Members::raft).toList()
                : List.of();
    }

    public static Address raft(Member member) {
        return Address.parse(member.raft());
    }

    public static NodeConfig.Member addressed(Member member) {
        return new NodeConfig.Member(member.id(), Address.parse(member.raft()), Address.parse(member.http()));
    }

    /** A member from a configuration file; its data directory is not known yet. */
    public static Member unjoined(NodeConfig.Member member) {
        return new Member(
                member.id(), "", member.raft().toString(), member.http().toString());
    }

    /** Members with their addresses parsed. */
    private record Addressed(Membership of, List<NodeConfig.Member> members, Map<Address, String> ids) {
        static Addressed of(Membership membership) {
            return new Addressed(
                    membership,
                    membership.members().stream().map(Members::addressed).toList(),
                    membership.members().stream().collect(Collectors.toUnmodifiableMap(Members::raft, Member::id)));
        }
    }
}
