package io.trivet.server.raft.membership;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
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
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the other members until {@link JoinRules} makes this node part of a cluster. Used by the thread that starts the node, which it blocks. */
public final class ClusterJoin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private ClusterJoin() {}

    /** How a node introduces itself while it is not part of a cluster. */
    public static Introduction newcomer(NodeConfig config, NodeIdentity identity) {
        List<Member> members = config.members().stream().map(Members::unjoined).toList();
        return new Introduction(identity, new Membership(0, members, List.of()), Level.OLDEST, false);
    }

    /**
     * Waits until this node is part of a cluster, and returns the members. By then it is on disk how the cluster was formed.
     *
     * @param waiting receives what the node is waiting for, after each look at the others
     * @throws Refusal when it must not take part in the cluster as it is
     */
    public static Members join(
            Scheduler scheduler,
            NodeConfig config,
            DataFolder folder,
            Store store,
            PeerTransport transport,
            Consumer<String> waiting)
            throws IOException, InterruptedException {
        NodeIdentity self = folder.identity();
        JoinRules rules = new JoinRules(config, self, folder.root());
        Formation formation = self.formation();
        if (formation == null) {
            formation = await(scheduler, rules, transport, waiting);
            folder.update(self.admitted(formation));
        }
        Members members = new Members(store, formation, self.instance(), config);
        if (members.current().removed().contains(self.instance())) {
            MemberCheck.noteRemoved(folder);
        }
        rules.requireMember(members.current());
        MemberCheck.compareLists(config, members);
        return members;
    }

    private static Formation await(
            Scheduler scheduler, JoinRules rules, PeerTransport transport, Consumer<String> waiting)
            throws InterruptedException {
        String id = rules.self().nodeId();
        List<NodeConfig.Member> others = rules.config().members().stream()
                .filter(member -> !member.id().equals(id))
                .toList();
        RepeatFilter log = new RepeatFilter();
        while (true) {
            Responses<NodeConfig.Member, Introduction> found = Responses.ofAll(
                            others,
                            Deadline.after(TIMEOUT, scheduler),
                            (member, by) -> transport.ask(member.raft(), Question.INTRODUCTION, by))
                    .join();
            JoinRules.Step step = rules.next(found, NodeIdentity.random());
            if (!step.doing().isEmpty() && log.isNew(step.doing())) {
                LOG.info("{} {}", id, step.doing());
            }
            if (step.formation() != null) {
                return step.formation();
            }
            step.accepters()
                    .forEach(member -> transport.join(member, rules.self(), Deadline.after(TIMEOUT, scheduler)));
            waiting.accept(step.doing());
            Thread.sleep(PAUSE.toMillis());
        }
    }
}
