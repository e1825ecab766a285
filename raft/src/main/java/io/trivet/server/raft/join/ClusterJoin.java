package io.trivet.server.raft.join;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.join.FormingOrder.Holder;
import io.trivet.server.raft.join.FormingOrder.Outcome;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.Newcomer;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.RepeatFilter;
import io.trivet.server.raft.peer.Responses;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the other members until {@link JoinRules} makes this node part of a cluster. Used by the thread that starts the node, which it blocks. */
public final class ClusterJoin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private ClusterJoin() {}

    /**
     * How a node introduces itself while it is not part of a cluster. No release forms a cluster with a node that lists
     * no members.
     */
    public static Introduction newcomer(NodeConfig config, NodeIdentity identity, Holder order) {
        List<Member> members = identity.incarnation() != null || JoinRules.mayForm(config, identity, order)
                ? config.voters().stream().map(Members::unjoined).toList()
                : List.of();
        return new Introduction(
                identity.at(Instant.now()),
                new Membership(0, members, List.of()),
                Level.OLDEST,
                false,
                0,
                "",
                identity.incarnation() == null && config.auth().isOn(), // a member's store may require them too
                order == Holder.THIS_NODE);
    }

    /**
     * Waits until this node is part of a cluster, and returns the members. By then the cluster incarnation is on disk.
     *
     * @param waiting receives what the node is waiting for, after each poll of the others
     * @throws Refusal when it must not take part in the cluster as it is
     */
    public static Members join(
            Scheduler scheduler,
            NodeConfig config,
            DataDirectory directory,
            Store store,
            PeerTransport transport,
            FormingOrder order,
            Consumer<String> waiting)
            throws IOException, InterruptedException {
        NodeIdentity self = directory.identity();
        JoinRules rules = new JoinRules(config, self, directory.root());
        if (self.incarnation() == null) {
            directory.update(await(scheduler, config, directory, transport, order, waiting));
        } else {
            order.setOutcome(Outcome.EXISTS);
        }
        Incarnation incarnation = Objects.requireNonNull(directory.identity().incarnation());
        Members members = new Members(store, incarnation, self.instance(), config);
        rules.requireAddress(members.current());
        if (self.incarnation() != null) {
            Threads.join(new ReleaseCheck(scheduler, config.nodeId(), transport).run(store, members));
        }
        compareLists(config, members);
        return members;
    }

    /** Warns if the configuration lists other members or roles than the cluster, whose list takes precedence. */
    private static void compareLists(NodeConfig config, Members members) {
        // Configurations need not list observers: there may be more than fit.
        List<NodeConfig.Member> there = members.list().stream()
                .filter(member -> !members.isObserver(member.id())
                        || config.members().stream()
                                .anyMatch(listed -> listed.id().equals(member.id())))
                .toList();
        Stream<String> roles = there.stream()
                .map(NodeConfig.Member::id)
                .filter(id -> members.isObserver(id) != config.observers().contains(id))
                .map(id -> id + " is an observer " + (members.isObserver(id) ? "there" : "here") + " only");
        String lists = Stream.concat(Stream.of(Differences.between(config.members(), there)), roles)
                .filter(difference -> !difference.isEmpty())
                .collect(Collectors.joining(", "));
        if (members.current().index() > 0 && !lists.isEmpty()) {
            LOG.warn(
                    "the configuration here and the cluster there list different members, and the cluster's count: {}",
                    lists);
        }
    }

    /** Waits until this node forms or joins a cluster, and returns its identity as a member, which is not on disk yet. */
    public static NodeIdentity await(
            Scheduler scheduler,
            NodeConfig config,
            DataDirectory directory,
            PeerTransport transport,
            FormingOrder order,
            Consumer<String> waiting)
            throws InterruptedException {
        String id = config.nodeId();
        ReleaseCheck releases = new ReleaseCheck(scheduler, id, transport);
        RepeatFilter log = new RepeatFilter();
        AtomicReference<String> refusal = new AtomicReference<>("");
        while (true) {
            Responses<NodeConfig.Member, Introduction> found = Threads.join(releases.introductions(config.members()));
            Collection<Introduction> introductions = found.received().values();
            order.setGivenToAnother(introductions.stream().anyMatch(other -> JoinRules.followsOrder(config, other)));
            JoinRules rules = new JoinRules(config, directory.identity().at(Instant.now()), directory.root());
            JoinRules.Step step = rules.next(found, order.holder(), NodeIdentity.random());
            String doing = step.doing() + (step.accepters().isEmpty() ? "" : refusal.get());
            if (!doing.isEmpty() && log.isNew(doing)) {
                LOG.info("{} {}", id, doing);
            }
            if (step.admitted() != null) {
                order.setOutcome(rules.isFounder(step.admitted().incarnation()) ? Outcome.FORMED : Outcome.EXISTS);
                return step.admitted();
            }
            order.setOutcome(
                    introductions.stream().anyMatch(Introduction::isMember) ? Outcome.EXISTS : Outcome.PENDING);
            byte[] request = PeerCodec.encode(new Newcomer(rules.self(), Level.NEWEST, step.rejoins()));
            for (NodeConfig.Address member :
                    step.accepters()) { // only the leader responds, and the next introductions show the result
                transport
                        .ask(member, PeerRequest.Kind.JOIN, request, Deadline.after(TIMEOUT, scheduler))
                        .thenAccept(
                                response -> refusal.set(response.message().isEmpty() ? "" : ": " + response.message()));
            }
            waiting.accept(doing);
            Thread.sleep(PAUSE.toMillis());
        }
    }
}
