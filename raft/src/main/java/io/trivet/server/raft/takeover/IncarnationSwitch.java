package io.trivet.server.raft.takeover;

import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.directory.Takeover;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves this node from its cluster incarnation to the one that has taken over, or out of the cluster. Thread-safe;
 * nothing blocks.
 */
final class IncarnationSwitch {
    private static final Logger LOG = LoggerFactory.getLogger(IncarnationSwitch.class);

    private final DataDirectory directory;
    private final TakeoverCalls calls;
    private final Executor disk;
    private final FatalErrorHandler fatal;
    private final CompletableFuture<Void> noted = new CompletableFuture<>();
    private final CompletableFuture<Void> announced = new CompletableFuture<>();

    /** @param disk one thread, which writes the data directory's identity */
    IncarnationSwitch(DataDirectory directory, TakeoverCalls calls, Executor disk, FatalErrorHandler fatal) {
        this.directory = directory;
        this.calls = calls;
        this.disk = disk;
        this.fatal = fatal;
    }

    /** Completes as soon as a successor is recorded, and fails if that is not possible. */
    CompletableFuture<Void> noted() {
        return noted;
    }

    /**
     * Runs a task once the takeover is recorded and announced, if the node is then in the given state: all that is left
     * is to restart, or to exit.
     */
    void whenDone(State state, Runnable task) {
        announced.thenRun(() -> {
            if (directory.identity().state() == state) {
                task.run();
            }
        });
    }

    /**
     * Records an incarnation in the data directory, if it succeeds this node's. A node follows only the first that it
     * learns of, so of two takeovers by the same members at most one has a quorum.
     */
    CompletableFuture<Void> follow(Incarnation successor) {
        return TakeoverTasks.on(disk, () -> note(successor)).thenCompose(isNew -> {
            if (!isNew) {
                return CompletableFuture.completedFuture(null);
            }
            noted.complete(null);
            return notifyOthers(successor).thenRun(() -> announced.complete(null));
        });
    }

    private boolean note(Incarnation successor) throws IOException {
        NodeIdentity self = directory.identity();
        Incarnation own = self.incarnation();
        if (self.state() != State.MEMBER || own == null || !successor.succeeds(own, self.instance())) {
            return false;
        }
        Takeover takeover = Objects.requireNonNull(successor.takeover());
        List<String> predecessors = takeover.predecessors();
        boolean continues = successor.hasFounder(self.instance())
                && predecessors.get(predecessors.size() - 1).equals(own.id());
        try {
            if (!directory.leave(
                    self.admitted(successor).with(continues ? State.TAKING_OVER : State.LEFT_OUT, self.origin()))) {
                return false;
            }
        } catch (IOException e) { // the node would continue in the old cluster
            fatal.halt("the takeover cannot be noted in " + directory.root() + ": " + Disk.reason(e), null);
            noted.completeExceptionally(e);
            throw e;
        }
        if (continues) {
            LOG.warn(
                    "takeover: {} go on without {}, with the data of {}, which was up to date {} s before; the old cluster"
                            + " has the same up to revision {}",
                    successor.names(),
                    String.join(", ", takeover.lost()),
                    takeover.source(),
                    takeover.age().toSeconds(),
                    takeover.revision());
        }
        return true;
    }

    /** The source notifies the others before it restarts. They would otherwise find it out only afterwards. */
    private CompletableFuture<?> notifyOthers(Incarnation successor) {
        NodeIdentity self = directory.identity();
        List<Member> others = successor.hasSource(self.nodeId()) ? successor.members() : List.of();
        return calls.announce(
                others.stream()
                        .filter(member -> !member.id().equals(self.nodeId()))
                        .map(Members::raft)
                        .toList(),
                self);
    }
}
