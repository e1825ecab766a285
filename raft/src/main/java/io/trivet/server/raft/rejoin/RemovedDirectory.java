package io.trivet.server.raft.rejoin;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.Responses;
import io.trivet.statemachine.command.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the data of a removed instance aside when its member was added again, so that the node can join. Blocks the thread that starts the node. */
public final class RemovedDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(RemovedDirectory.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private RemovedDirectory() {}

    /**
     * A node that knows of its removal waits for a quorum. Any other asks once: it may have been removed while it was down.
     *
     * @param waiting receives what the node is waiting for
     */
    public static void moveAsideIfAdded(
            Scheduler scheduler,
            NodeConfig config,
            DataDirectory directory,
            PeerTransport transport,
            Consumer<String> waiting)
            throws IOException, InterruptedException {
        List<Address> others = config.members().stream()
                .filter(member -> !member.equals(config.self()))
                .map(NodeConfig.Member::raft)
                .toList();
        Optional<Introduction> quorum = ask(scheduler, transport, others);
        if (quorum.isEmpty() && directory.identity().state() == State.REMOVED && !others.isEmpty()) {
            String doing = "waits for a quorum: it was removed from the cluster, and asks whether it was added again";
            LOG.info("{} {}", config.nodeId(), doing);
            waiting.accept(doing);
            while (quorum.isEmpty()) {
                Thread.sleep(PAUSE.toMillis());
                quorum = ask(scheduler, transport, others);
            }
        }
        if (quorum.isPresent()
                && isAddedAgain(directory.identity(), config.self().raft(), quorum.get())) {
            Path aside = directory.renew();
            LOG.warn(
                    "{} was removed and added again, so it starts empty; its old data is in {}, which you may delete",
                    config.nodeId(),
                    aside);
        }
    }

    private static Optional<Introduction> ask(Scheduler scheduler, PeerTransport transport, List<Address> others) {
        return Responses.until(
                        others,
                        Deadline.after(TIMEOUT, scheduler),
                        (member, by) -> transport.ask(member, Question.INTRODUCTION, by),
                        Introduction::confirmed)
                .join()
                .received()
                .values()
                .stream()
                .filter(Introduction::confirmed)
                .findAny();
    }

    /**
     * Whether a node's own cluster incarnation has removed it, and a quorum lists its name and address without an
     * instance. Always false for a node that has diverged or that a takeover has left out: it may have the only copy of
     * some writes.
     */
    public static boolean isAddedAgain(NodeIdentity self, Address raft, Introduction other) {
        Incarnation own = self.incarnation();
        boolean isRemoved = switch (self.state()) {
            case REMOVED -> true;
            case MEMBER -> own != null && other.confirmsRemoval(own, self.instance());
            case NEW -> other.hasRemoved(self.instance()); // before it had learned that it was accepted
            case RESTORING, TAKING_OVER, LEFT_OUT, DIVERGED -> false;
        };
        Member listed = other.membership().member(self.nodeId());
        return isRemoved
                && other.confirmed()
                && listed != null
                && listed.instance().isEmpty()
                && Members.raft(listed).equals(raft);
    }
}
