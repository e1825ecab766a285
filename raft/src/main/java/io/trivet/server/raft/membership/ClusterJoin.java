package io.trivet.server.raft.membership;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.folder.Formation;
import io.trivet.server.folder.NodeIdentity;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.Responses;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node part of a cluster if its data folder does not belong to one yet, before it exchanges any Raft message:
 *
 * <ul>
 *   <li>If all members in the configuration are new and started with the same data, they form the cluster. The one with
 *       the smallest id decides, and the others follow it.
 *   <li>If there is a cluster and this node was added to it, the node joins.
 *   <li>If the cluster knows this node with another data folder, the node has lost its disk. It may have voted and
 *       acknowledged entries that it no longer knows (Ongaro's dissertation, 3.8, requires both to be persistent), so
 *       it is refused.
 * </ul>
 *
 * <p>Used by the thread that starts the node, which it blocks.
 */
public final class ClusterJoin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final Scheduler scheduler;
    private final NodeConfig config;
    private final DataFolder folder;
    private final PeerTransport transport;
    private final Consumer<String> waiting;

    private ClusterJoin(
            Scheduler scheduler,
            NodeConfig config,
            DataFolder folder,
            PeerTransport transport,
            Consumer<String> waiting) {
        this.scheduler = scheduler;
        this.config = config;
        this.folder = folder;
        this.transport = transport;
        this.waiting = waiting;
    }

    /** How a node introduces itself while it is not part of a cluster. */
    public static Introduction newcomer(NodeConfig config, NodeIdentity identity) {
        List<Member> members = config.members().stream().map(Members::unjoined).toList();
        return new Introduction(identity, new Membership(0, members, List.of()), Level.OLDEST, false);
    }

    /**
     * Waits until this node is part of a cluster, and returns the members. By then it is on disk how the cluster was
     * formed.
     *
     * @param waiting receives what the node is waiting for, after each look at the others
     * @throws Refusal when it must not take part in the cluster as it is
     * @throws Refusal when it was removed
     */
    public static Members join(
            Scheduler scheduler,
            NodeConfig config,
            DataFolder folder,
            Store store,
            PeerTransport transport,
            Consumer<String> waiting)
            throws InterruptedException {
        Formation formation = new ClusterJoin(scheduler, config, folder, transport, waiting).await();
        String instance = folder.identity().instance();
        Members members = new Members(store, formation, instance, config);
        if (members.current().removed().contains(instance) && MemberCheck.noteRemoved(folder)) {
            throw Reason.REMOVED.because(config.nodeId() + " was removed from the cluster");
        }
        MemberCheck.checkLists(config, members, folder.root());
        return members;
    }

    private Formation await() throws InterruptedException {
        RepeatFilter log = new RepeatFilter();
        while (true) {
            Formation formation = folder.identity().formation();
            if (formation != null) {
                return formation;
            }
            String now = step(ask().received());
            if (!now.isEmpty()) {
                waiting.accept(now);
                if (log.isNew(now)) {
                    LOG.info("{} {}", config.nodeId(), now);
                }
            }
            if (folder.identity().formation() == null) {
                Thread.sleep(PAUSE.toMillis());
            }
        }
    }

    private Responses<NodeConfig.Member, Introduction> ask() {
        List<NodeConfig.Member> others = config.members().stream()
                .filter(member -> !member.id().equals(config.nodeId()))
                .toList();
        return Responses.ofAll(
                        others,
                        Deadline.after(PATIENCE, scheduler),
                        (member, by) -> transport.ask(member.raft(), Question.INTRODUCTION, by))
                .join();
    }

    /** Takes the step that the answers allow. Returns what this node is still waiting for, empty when it is nothing. */
    private String step(Map<NodeConfig.Member, Introduction> answers) {
        List<Map.Entry<NodeConfig.Member, Introduction>> members = answers.entrySet().stream()
                .filter(answer -> answer.getValue().isMember())
                .sorted(Comparator.comparing(answer -> !answer.getValue().confirmed()))
                .toList();
        return members.isEmpty()
                ? form(answers)
                : join(members.get(0).getKey(), members.get(0).getValue());
    }

    // ------------------------------------------------------------------ joining a cluster

    private String join(NodeConfig.Member source, Introduction introduction) {
        NodeIdentity self = folder.identity();
        Formation formation = introduction.identity().formation();
        if (formation == null) {
            return "waits for " + source.id();
        }
        Member known = introduction.member(self.nodeId());
        if (introduction.hasRemoved(self.instance())) {
            throw Reason.REMOVED.because(self.nodeId() + " was removed from the cluster");
        } else if (introduction.level() > Level.NEWEST) {
            throw Reason.OTHER_FORMAT.because("the cluster of " + source.id() + " has level " + introduction.level()
                    + ", this build understands up to " + Level.NEWEST + ": upgrade this node");
        } else if (isThis(known) || formation.members().stream().anyMatch(this::isThis)) {
            admitted(formation);
            return "";
        } else if (!self.origin().equals(NodeIdentity.EMPTY)) {
            throw Reason.WRONG_RESTORE.because(source.id() + " is part of a running cluster " + config.clusterId()
                    + ", but this node was restored from a backup: stop all nodes and restore all of them from the same"
                    + " file, or start this one with an empty data folder");
        } else if (known == null) {
            return "waits to be added: the cluster of " + source.id() + " has no member " + self.nodeId()
                    + "; add it with this command, and with --observer if it is not to vote: bin/trivet member add "
                    + self.nodeId() + " --raft "
                    + config.self().raft() + " --http " + config.self().http() + endpoint(source);
        } else if (!known.instance().isEmpty()) {
            return lostItsDisk(source, introduction);
        } else if (introduction.membership().index() > 0
                && !Members.addressed(known).raft().equals(config.self().raft())) {
            return isElsewhere(known, introduction);
        }
        transport.join(source.raft(), self, Deadline.after(PATIENCE, scheduler));
        for (Member member : introduction.membership().members()) {
            if (!member.id().equals(self.nodeId())) {
                transport.join(Members.addressed(member).raft(), self, Deadline.after(PATIENCE, scheduler));
            }
        }
        return "joins the cluster of " + source.id();
    }

    /**
     * Whether a member is this node, with this data folder. When a cluster has just been formed, only its formation has
     * the data folders of its members.
     */
    private boolean isThis(@Nullable Member member) {
        NodeIdentity self = folder.identity();
        return member != null
                && member.id().equals(self.nodeId())
                && member.instance().equals(self.instance());
    }

    private String lostItsDisk(NodeConfig.Member source, Introduction introduction) {
        String remedy =
                "data_dir is right, its disk was lost, or its folder was removed, and what it has acknowledged with it. Replace it:"
                        + " bin/trivet member replace " + config.nodeId() + endpoint(source)
                        + " --wait 0, and start the node";
        if (introduction.confirmed()) {
            throw Reason.LOST_DIRECTORY.because("the data folder " + folder.root() + " is empty, but " + source.id()
                    + " says that " + config.nodeId() + " is a member that has data: if " + remedy);
        }
        return "waits for a quorum: " + source.id()
                + " knows it as a member that has data, but cannot tell whether that" + " is still so. If " + remedy;
    }

    /** For the tools; a cluster uses TLS for its clients on all nodes alike. */
    private String endpoint(NodeConfig.Member source) {
        return " --endpoint " + (config.http().tls() == null ? "http://" : "https://") + source.http();
    }

    private String isElsewhere(Member known, Introduction introduction) {
        String differs = known.id() + " was added at " + known.raft() + ", but its configuration says that it is at "
                + config.self().raft() + ": correct the configuration, or run: bin/trivet member replace " + known.id()
                + " --raft " + config.self().raft() + " --http " + config.self().http();
        if (introduction.confirmed()) {
            throw Reason.OTHER_ADDRESS.because(differs);
        }
        return "waits for a quorum: " + differs;
    }

    private void admitted(Formation formation) {
        try {
            folder.update(folder.identity().admitted(formation));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + folder.root() + ": " + Disk.reason(e), e);
        }
    }

    // ------------------------------------------------------------------ forming a cluster

    private String form(Map<NodeConfig.Member, Introduction> answers) {
        List<NodeConfig.Member> missing = new ArrayList<>();
        for (NodeConfig.Member member : config.members()) {
            Introduction introduction = answers.get(member);
            if (introduction != null) {
                String differs = difference(member, introduction);
                if (!differs.isEmpty()) {
                    return differs;
                }
            } else if (!member.id().equals(config.nodeId())) {
                missing.add(member);
            }
        }
        if (!missing.isEmpty()) {
            String why = transport.troubles(
                    missing.stream().map(NodeConfig.Member::raft).toList());
            return "waits for " + names(missing) + ": a cluster is formed by all its members together"
                    + (why.isEmpty() ? "" : "; " + why);
        }
        String first = config.members().stream()
                .map(NodeConfig.Member::id)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        if (!first.equals(config.nodeId())) {
            return "waits for " + first + " to form the cluster";
        }
        List<Member> members = new ArrayList<>();
        for (NodeConfig.Member member : config.members()) {
            Introduction introduction = answers.get(member);
            NodeIdentity identity = introduction == null ? folder.identity() : introduction.identity();
            members.add(Members.unjoined(member).joined(identity.instance()));
        }
        admitted(new Formation(NodeIdentity.random(), members));
        LOG.info(
                "{} forms the cluster {}{}",
                config.nodeId(),
                config.clusterId(),
                answers.isEmpty() ? "" : " with " + names(answers.keySet()));
        return "";
    }

    private static String names(Collection<NodeConfig.Member> members) {
        return members.stream().map(NodeConfig.Member::id).collect(Collectors.joining(" and "));
    }

    /** Why this node cannot form a cluster with another new node; empty when it can. */
    private String difference(NodeConfig.Member member, Introduction introduction) {
        NodeIdentity self = folder.identity();
        NodeIdentity other = introduction.identity();
        if (!other.nodeId().equals(member.id())) {
            return "waits for " + member.id() + ": at " + member.raft() + " there is " + other.nodeId();
        } else if (!other.origin().equals(self.origin())) {
            return otherOrigin(member, self, other);
        }
        String lists = Differences.between(
                config.members(),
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
                    + ", whose data folder is empty while this node was restored from a backup:"
                    + " restore it from the same file";
        } else if (self.origin().equals(NodeIdentity.EMPTY)) {
            throw Reason.WRONG_RESTORE.because("this node is empty, but " + member.id()
                    + " was restored from a backup: restore this one from the same file");
        }
        throw Reason.WRONG_RESTORE.because(
                "this node and " + member.id() + " were restored from different backups, or for"
                        + " different members, " + self.origin() + " and " + other.origin()
                        + ": restore all from the same file with the same members");
    }
}
