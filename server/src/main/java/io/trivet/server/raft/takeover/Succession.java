package io.trivet.server.raft.takeover;

import io.trivet.server.folder.DataFolder;
import io.trivet.server.folder.Formation;
import io.trivet.server.folder.NodeIdentity;
import io.trivet.server.folder.NodeIdentity.State;
import io.trivet.server.folder.Takeover;
import io.trivet.server.raft.membership.RemovedException;
import io.trivet.statemachine.command.Member;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notes in the data folder that another formation has taken over, and whether this node goes on in it. Stateless. */
final class Succession {
    private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

    private Succession() {}

    /**
     * Notes a formation that succeeds this node's. A node follows only the first that it hears of, so of two takeovers by the same members
     * at most one has a majority. On disk when this returns; one thread at a time.
     *
     * @return false when the formation is no successor, and nothing was noted
     */
    static boolean note(DataFolder folder, Formation successor) throws IOException {
        NodeIdentity self = folder.identity();
        Formation own = self.formation();
        if (self.state() != State.MEMBER || own == null || !successor.succeeds(own, self.instance())) {
            return false;
        }
        Takeover takeover = Objects.requireNonNull(successor.takeover());
        List<String> predecessors = takeover.predecessors();
        boolean goesOn = successor.hasFounder(self.instance())
                && predecessors.get(predecessors.size() - 1).equals(own.id());
        folder.update(self.admitted(successor).with(goesOn ? State.TAKING_OVER : State.LEFT_OUT, self.origin()));
        if (goesOn) {
            LOG.warn(
                    "takeover: {} go on without {}, with the data of {}, which was up to date {} s before; the old cluster"
                            + " has the same up to revision {}",
                    names(successor),
                    String.join(", ", takeover.lost()),
                    takeover.source(),
                    takeover.age().toSeconds(),
                    takeover.revision());
        }
        return true;
    }

    /** @throws RemovedException that says what to do, when a takeover has left this node out */
    static void requireIncluded(DataFolder folder) {
        if (folder.identity().state() == State.LEFT_OUT) {
            throw new RemovedException(leftOut(folder));
        }
    }

    /** Why a node that was left out ends, and what to do. */
    static String leftOut(DataFolder folder) {
        NodeIdentity self = folder.identity();
        Formation successor = Objects.requireNonNull(self.formation());
        Takeover takeover = Objects.requireNonNull(successor.takeover());
        return self.nodeId() + " is no member any more: since the takeover of " + takeover.time() + ", "
                + names(successor) + " are the cluster " + self.clusterId()
                + ". Its data folder may have writes after revision "
                + takeover.revision() + " that they lack: save them with bin/snapshot save FILE --data-dir "
                + folder.root()
                + " (docs/backup.md, \"What only the old site has\"). To bring the node back, move that folder away, list"
                + " the new members in its configuration, and run bin/trivet member "
                + (successor.hasFounder(self.instance()) ? "replace " : "add ") + self.nodeId();
    }

    private static String names(Formation formation) {
        return formation.members().stream().map(Member::id).collect(Collectors.joining(", "));
    }
}
