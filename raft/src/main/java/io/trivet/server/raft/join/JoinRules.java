package io.trivet.server.raft.join;

import io.trivet.server.config.FormingPolicy;
import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.AgeBump;
import io.trivet.server.directory.Fence;
import io.trivet.server.directory.IdentityRules;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.raft.join.FormingOrder.Holder;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.Responses;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a node becomes part of a cluster, before it exchanges any Raft message: the fourth phase of a start.
 *
 * <ul>
 *   <li>If all voters in the configuration are new and started with the same data, they form the cluster, as far as
 *       {@code cluster.form} allows each of them. The one with the smallest id decides, and the others follow it. Observers
 *       are added afterwards.
 *   <li>If there is a cluster and this node was added to it, the node joins.
 *   <li>If the cluster knows this node with another data directory, the node has lost its disk. It may have voted and
 *       acknowledged entries that it no longer knows (Ongaro's dissertation, 3.8, requires both to be persistent), so
 *       it is refused. With {@code cluster.rejoin} it asks the leader to remove that directory, and then joins.
 * </ul>
 *
 * <p>Pure functions, which throw a {@link Refusal}.
 *
 * @param root the data directory, for messages
 */
public record JoinRules(NodeConfig config, NodeIdentity self, Path root) {
    /**
     * What the node does next.
     *
     * @param admitted its identity as part of a cluster; null while it has to ask again
     * @param accepters the members that it asks to accept it
     * @param rejoins as in {@link io.trivet.server.raft.peer.Newcomer}
     * @param doing what the node is doing, as a phrase to follow its name; may be empty
     */
    public record Step(@Nullable NodeIdentity admitted, List<Address> accepters, boolean rejoins, String doing) {
        static Step waiting(String doing) {
            return new Step(null, List.of(), false, doing);
        }

        static Step done(NodeIdentity admitted, String doing) {
            return new Step(admitted, List.of(), false, doing);
        }
    }

    /**
     * @param others the introductions of the other members in the configuration
     * @param freshId the id of the new cluster incarnation, if this node forms the cluster
     */
    public Step next(Responses<NodeConfig.Member, Introduction> others, Holder order, String freshId) {
        return others.received().entrySet().stream()
                .filter(other -> other.getValue().isMember())
                .min(Comparator.comparing(other -> !other.getValue().confirmed()))
                .map(member -> join(member.getKey(), member.getValue()))
                .orElseGet(() -> form(ofVoters(others), order, freshId));
    }

    // ------------------------------------------------------------------ joining a cluster

    private Step join(NodeConfig.Member source, Introduction introduction) {
        Incarnation incarnation = introduction.identity().incarnation();
        if (incarnation == null) {
            return Step.waiting("waits for " + source.id());
        }
        Member known = introduction.membership().member(self.nodeId());
        boolean rejoins = config.cluster().rejoins();
        boolean isFounder = isFounder(incarnation);
        if (!isFounder && introduction.hasRemoved(self.instance())) { // a founder may still have its vote
            throw IdentityRules.removed(self);
        } else if (introduction.level() > Level.NEWEST) {
            throw Reason.OTHER_FORMAT.because("the cluster of " + source.id() + " has level " + introduction.level()
                    + ", this build understands up to " + Level.NEWEST + ": upgrade this node");
        } else if (isFounder) {
            return Step.done(self.admitted(incarnation), "");
        } else if (isThis(known)) {
            return Step.done(
                    self.admitted(
                            incarnation, new Fence(introduction.membership().index(), introduction.term())),
                    "");
        } else if (!self.origin().equals(NodeIdentity.EMPTY)) {
            throw Reason.WRONG_RESTORE.because(source.id() + " is part of a running cluster " + config.clusterId()
                    + ", but this node was restored from a backup: stop all nodes and restore all of them from the same"
                    + " file, or start this one with an empty data directory");
        } else if (introduction.requiresTokens() && !config.auth().isOn()) {
            throw Reason.CONFIGURATION.because(
                    source.id() + " requires tokens, but this node has no root token, and would let"
                            + " every client in: set auth.root_token_file as on " + source.id() + " ("
                            + Installation.file("docs/tokens.md") + ")");
        } else if (known == null) {
            return Step.waiting("waits to be added: the cluster of " + source.id() + " has no member " + self.nodeId()
                    + "; add it with this command"
                    + (config.isObserver() ? ": " : ", and with --observer if it is not to vote: ")
                    + Installation.command("member add ")
                    + self.nodeId() + " --raft " + config.self().raft() + " --http "
                    + config.self().http() + (config.isObserver() ? " --observer" : "") + endpoint(source));
        } else if (!known.instance().isEmpty() && !introduction.confirmed()) {
            return Step.waiting(
                    introduction.leader().equals(self.nodeId()) ? stillLeads(source) : withoutQuorum(source));
        } else if (!known.instance().isEmpty() && !rejoins) {
            throw lostItsDisk(source);
        } else if (introduction.membership().index() > 0
                && !Members.raft(known).equals(config.self().raft())) {
            return Step.waiting(isElsewhere(known, introduction));
        }
        Stream<Address> listed = introduction.membership().members().stream()
                .filter(member -> !member.id().equals(self.nodeId()))
                .map(Members::raft);
        String doing = (known.instance().isEmpty() ? "joins" : "has an empty data directory, and rejoins")
                + " the cluster of " + source.id();
        return new Step(
                null, Stream.concat(Stream.of(source.raft()), listed).distinct().toList(), rejoins, doing);
    }

    /**
     * Whether a member is this node, with this data directory. When a cluster has just been formed, only the record of
     * its incarnation has the data directories of its members.
     */
    private boolean isThis(@Nullable Member member) {
        return member != null
                && member.id().equals(self.nodeId())
                && member.instance().equals(self.instance());
    }

    /** Whether this node, with this data directory, has formed a cluster incarnation with the others. */
    boolean isFounder(@Nullable Incarnation incarnation) {
        return incarnation != null && incarnation.members().stream().anyMatch(this::isThis);
    }

    private Refusal lostItsDisk(NodeConfig.Member source) {
        return Reason.LOST_DIRECTORY.because("the data directory " + root + " is empty, but " + source.id()
                + " says that " + config.nodeId()
                + " is a member that has data: if data_dir is right, its disk was lost, or its directory was removed, and what it has"
                + " acknowledged with it. Replace it: " + Installation.command("member replace " + config.nodeId())
                + endpoint(source) + " --wait 0, and start the node");
    }

    private String stillLeads(NodeConfig.Member source) {
        return "waits for another leader: its data directory is empty, and " + source.id()
                + " follows an earlier process of " + self.nodeId() + ". If this lasts, stop that process";
    }

    /** The message while there is no quorum, without which no member can be replaced. */
    private String withoutQuorum(NodeConfig.Member source) {
        return "waits for a quorum: its data directory is empty, and " + source.id()
                + " knows it as a member that has data. Start the"
                + " members that still have theirs. If too few are left, restore a backup, or run: "
                + Installation.command("takeover") + endpoint(source)
                + " (" + Installation.file("docs/takeover.md") + ")";
    }

    /**
     * The {@code --endpoint} flag for a suggested command. Either all nodes of a cluster use TLS for clients, or none.
     */
    private String endpoint(NodeConfig.Member source) {
        return " --endpoint " + (config.http().tls() == null ? "http://" : "https://") + source.http();
    }

    private String isElsewhere(Member known, Introduction introduction) {
        String differs = known.id() + " was added at " + known.raft() + ", but its configuration says that it is at "
                + config.self().raft() + ": correct the configuration, or run: "
                + Installation.command("member replace " + known.id())
                + " --raft " + config.self().raft() + " --http " + config.self().http();
        if (introduction.confirmed()) {
            throw Reason.OTHER_ADDRESS.because(differs);
        }
        return "waits for a quorum: " + differs;
    }

    // ------------------------------------------------------------------ forming a cluster

    /** Whether a node that is in no cluster yet may be a founder. A restore is an operator's decision to form one. */
    static boolean mayForm(NodeConfig config, NodeIdentity node, Holder order) {
        if (config.isObserver()) {
            return false;
        }
        return !node.origin().equals(NodeIdentity.EMPTY)
                || switch (config.cluster().forming()) {
                    case BY_THEMSELVES -> true;
                    case ON_ORDER -> order != Holder.NONE;
                    case NEVER -> false;
                };
    }

    /** Whether another member shows an order that counts here. One without a root token has taken it from any client. */
    static boolean followsOrder(NodeConfig config, Introduction other) {
        return other.hasFormingOrder()
                && (other.requiresTokens() || !config.auth().isOn());
    }

    private Responses<NodeConfig.Member, Introduction> ofVoters(Responses<NodeConfig.Member, Introduction> others) {
        Map<NodeConfig.Member, Introduction> received = new LinkedHashMap<>(others.received());
        Map<NodeConfig.Member, String> failures = new LinkedHashMap<>(others.failures());
        received.keySet().retainAll(config.voters());
        failures.keySet().retainAll(config.voters());
        return new Responses<>(received, failures);
    }

    /** @param others the introductions of the other voters in the configuration */
    private Step form(Responses<NodeConfig.Member, Introduction> others, Holder order, String freshId) {
        if (config.isObserver()) {
            return Step.waiting("waits for the voters to form a cluster: its configuration lists it as an observer");
        } else if (!mayForm(config, self, order)) {
            return Step.waiting(withoutCluster(others));
        }
        for (Map.Entry<NodeConfig.Member, Introduction> other :
                others.received().entrySet()) {
            String differs = difference(other.getKey(), other.getValue());
            if (!differs.isEmpty()) {
                return Step.waiting(differs);
            }
        }
        List<Member> members = new ArrayList<>();
        for (NodeConfig.Member member : config.voters()) {
            Introduction other = others.received().get(member);
            if (other == null && !member.id().equals(self.nodeId())) {
                return Step.waiting("waits for " + names(others.failures().keySet())
                        + ": a cluster is formed by all its members together; "
                        + String.join("; ", others.failures().values()));
            }
            members.add(Members.unjoined(member).joined((other == null ? self : other.identity()).instance()));
        }
        String first =
                members.stream().map(Member::id).min(Comparator.naturalOrder()).orElseThrow();
        if (!first.equals(self.nodeId())) {
            return Step.waiting("waits for " + first + " to form the cluster");
        }
        String with = others.received().isEmpty()
                ? ""
                : " with " + names(others.received().keySet());
        AgeBump bump = self.bump();
        OptionalLong revision = AgeBump.firstRevision(bumps(others));
        if (bump != null && revision.isEmpty()) {
            return Step.waiting(bump.advice());
        }
        return Step.done(
                self.admitted(new Incarnation(freshId, members, null, revision.orElse(0))),
                "forms the cluster " + config.clusterId() + with);
    }

    private List<AgeBump> bumps(Responses<NodeConfig.Member, Introduction> others) {
        return Stream.concat(
                        Stream.of(self), others.received().values().stream().map(Introduction::identity))
                .flatMap(member -> Stream.ofNullable(member.bump()))
                .toList();
    }

    private String withoutCluster(Responses<NodeConfig.Member, Introduction> others) {
        for (Map.Entry<NodeConfig.Member, Introduction> other :
                others.received().entrySet()) {
            if (!other.getValue().identity().origin().equals(NodeIdentity.EMPTY)) {
                return otherOrigin(other.getKey(), self, other.getValue().identity());
            }
        }
        boolean awaitsOrder = config.cluster().forming() == FormingPolicy.ON_ORDER;
        String init = Installation.command("init");
        if (!others.failures().isEmpty()) {
            return "waits for " + names(others.failures().keySet())
                    + ": its data directory is empty, and "
                    + (awaitsOrder ? "a new cluster needs all members, and then " + init : "cluster.form is off") + "; "
                    + String.join("; ", others.failures().values());
        }
        String empty =
                "all members have empty data directories. If they had data, check that their disks are mounted, or restore a backup ("
                        + Installation.file("docs/backup.md") + "). ";
        return awaitsOrder
                ? "waits for trivet init: " + empty + "To start a new, empty cluster, run " + init + " once"
                : "forms no cluster, as cluster.form is off: " + empty
                        + "To start without any data, turn cluster.form on";
    }

    private static String names(Collection<NodeConfig.Member> members) {
        return members.stream().map(NodeConfig.Member::id).collect(Collectors.joining(" and "));
    }

    /** Why this node cannot form a cluster with another new node; empty when it can. */
    private String difference(NodeConfig.Member member, Introduction introduction) {
        NodeIdentity other = introduction.identity();
        if (!other.nodeId().equals(member.id())) {
            return "waits for " + member.id() + ": at " + member.raft() + " there is " + other.nodeId();
        } else if (!other.origin().equals(self.origin())) {
            return otherOrigin(member, self, other);
        } else if (introduction.membership().members().isEmpty()) {
            return introduction.requiresTokens() && !config.auth().isOn()
                    ? "waits for " + member.id()
                            + ", which has a root token, unlike this node: set auth.root_token_file here"
                    : "waits for " + member.id()
                            + ", which has cluster.form off, lists itself as an observer, or has not seen trivet init yet";
        }
        String lists = Differences.between(
                config.voters(),
                introduction.membership().members().stream()
                        .map(Members::addressed)
                        .toList());
        return lists.isEmpty()
                ? ""
                : "waits for the same configuration everywhere: the file of " + member.id()
                        + " lists other members, or other addresses, than this node's: " + lists;
    }

    private static String otherOrigin(NodeConfig.Member member, NodeIdentity self, NodeIdentity other) {
        if (other.origin().equals(NodeIdentity.EMPTY)) {
            return "waits for " + member.id()
                    + ", whose data directory is empty while this node was restored from a backup:"
                    + " restore it from the same file";
        } else if (self.origin().equals(NodeIdentity.EMPTY)) {
            throw Reason.WRONG_RESTORE.because("this node is empty, but " + member.id()
                    + " was restored from a backup: restore this one from the same file");
        }
        throw Reason.WRONG_RESTORE.because(
                "this node and " + member.id() + " were restored from different backups, or for"
                        + " different members or --tokens, " + self.origin() + " and " + other.origin()
                        + ": restore all from the same file, with the same members, options and release");
    }

    // ------------------------------------------------------------------ being a member

    /**
     * Refuses a member that has moved. A node whose store has its removal starts, as its vote may still be needed.
     * {@code BelongingRules} decides when it exits.
     *
     * @param members as this node's store has them
     */
    public void requireAddress(Membership members) {
        Member known = members.member(self.nodeId());
        if (known != null
                && !members.removed().contains(self.instance())
                && (known.instance().isEmpty() || isThis(known))) { // a crash may leave the member that it has replaced
            requireAddress(
                    Members.raft(known),
                    members.members().stream().map(Members::addressed).toList());
        }
    }

    /**
     * A member gets another address only when a quorum replaces it. So a quorum must still be at the addresses that the
     * cluster knows.
     */
    private void requireAddress(NodeConfig.Address known, List<NodeConfig.Member> members) {
        NodeConfig.Member own = config.self();
        if (known.equals(own.raft())) {
            return;
        }
        String moved = "the configuration says that " + own.id() + " is at " + own.raft()
                + ", but the cluster knows it at " + known + ": ";
        long inPlace = members.stream()
                .filter(member -> !member.id().equals(own.id()))
                .filter(member -> config.members().stream()
                        .anyMatch(listed -> listed.raft().equals(member.raft())))
                .count();
        throw Reason.OTHER_ADDRESS.because(
                inPlace > members.size() / 2
                        ? moved + "correct the configuration, or start with an empty data directory after: "
                                + Installation.command("member replace")
                                + " " + own.id() + " --raft " + own.raft() + " --http "
                                + own.http()
                        : moved
                                + "where most addresses have changed the members cannot agree on new ones; bring the"
                                + " old ones back, or save the data with "
                                + Installation.command("snapshot save FILE --data-dir ")
                                + root + " and restore it on all nodes with " + Installation.command("restore"));
    }
}
