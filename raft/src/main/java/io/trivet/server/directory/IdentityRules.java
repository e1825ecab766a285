package io.trivet.server.directory;

import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Decides from {@code node.json} whether a node may start: the first phase of a start. Pure functions, which throw a {@link Refusal}. */
public final class IdentityRules {
    private IdentityRules() {}

    public static void requireOwner(NodeIdentity found, NodeIdentity expected, Path root) {
        String belongs = "the data directory " + root + " belongs to ";
        if (!found.clusterId().equals(expected.clusterId())) {
            throw Reason.OTHER_NODE.because(belongs + "cluster " + found.clusterId() + ", not " + expected.clusterId()
                    + "; check data_dir and cluster_id");
        } else if (!found.nodeId().equals(expected.nodeId())) {
            throw Reason.OTHER_NODE.because(
                    belongs + "node " + found.nodeId() + ", not " + expected.nodeId() + "; check data_dir and node_id");
        }
    }

    /**
     * Returns the identity with which the node continues its start.
     *
     * @param configured the configured members; they matter only until the node has run, and afterwards those in the
     *     log do
     */
    public static NodeIdentity requireUsable(NodeIdentity identity, List<NodeConfig.Member> configured, Path root) {
        State state = identity.state();
        if (state == State.RESTORING) {
            throw interrupted(root);
        } else if (state == State.NEW && !Origin.fits(identity.origin(), configured)) {
            throw Reason.WRONG_RESTORE.because(
                    "the data directory " + root + " was restored for other members, or other Raft addresses, than the"
                            + " configuration lists; restore it again with this configuration and --move-aside");
        } else if (state == State.DIVERGED) {
            throw diverged(identity, root);
        } else if (state == State.REMOVED && isLeftOut(identity)) { // 0.5.0 has overwritten LEFT_OUT with REMOVED
            return identity.with(State.LEFT_OUT, identity.origin());
        }
        return identity;
    }

    public static void requireNotRemoved(NodeIdentity identity, Path root) {
        if (identity.state() == State.REMOVED) {
            throw Reason.REMOVED_BEFORE.because(identity.nodeId() + " was removed from cluster " + identity.clusterId()
                    + "; to bring the node back, move the data directory " + root + " away, and run: "
                    + Installation.command("member add")
                    + ". If it is still listed, use member replace; with cluster.rejoin, just start it");
        }
    }

    private static boolean isLeftOut(NodeIdentity identity) {
        Incarnation incarnation = identity.incarnation();
        Takeover takeover = incarnation == null ? null : incarnation.takeover();
        return takeover != null && takeover.removed().contains(identity.instance());
    }

    /** Refuses a node that a takeover has left out. Called again whenever the node may have learned of a takeover. */
    public static void requireIncluded(NodeIdentity identity, Path root) {
        if (identity.state() == State.LEFT_OUT) {
            throw leftOut(identity, root);
        }
    }

    public static Refusal removed(NodeIdentity identity) {
        return Reason.REMOVED.because(identity.nodeId() + " was removed from the cluster");
    }

    static Refusal interrupted(Path root) {
        return Reason.WRONG_RESTORE.because("the restore into the data directory " + root + " was interrupted; run "
                + Installation.command("restore") + " again");
    }

    /** Why a node that has {@linkplain State#DIVERGED diverged} exits, and what to do. */
    public static Refusal diverged(NodeIdentity identity, Path root) {
        return Reason.DIVERGED.because(identity.nodeId()
                + " has writes that the cluster has lost, as when another member's data directory is put"
                + " back to an earlier copy. It may be the only one that has them: save them with "
                + Installation.command("snapshot save FILE")
                + " --data-dir " + root
                + " (" + Installation.file("docs/backup.md")
                + ", \"A node has writes that the cluster lacks\"). Then move that"
                + " directory away, run " + Installation.command("member replace " + identity.nodeId())
                + " --wait 0, and start the node");
    }

    /** @param self the node's identity, with the incarnation that has left it out */
    public static Refusal leftOut(NodeIdentity self, Path root) {
        Incarnation successor = Objects.requireNonNull(self.incarnation());
        Takeover takeover = Objects.requireNonNull(successor.takeover());
        return Reason.REMOVED.because(self.nodeId() + " is no member any more: since the takeover of " + takeover.time()
                + ", the cluster "
                + self.clusterId() + " consists of " + successor.names()
                + ". Its data directory may have writes after revision "
                + takeover.revision() + " that are missing there: save them with "
                + Installation.command("snapshot save FILE --data-dir ")
                + root
                + " (" + Installation.file("docs/takeover.md")
                + ", \"What only the old site has\"). To bring the node back, first list the"
                + " new members in its configuration, then move that directory away, and run "
                + Installation.command("member ")
                + (successor.hasFounder(self.instance())
                        ? "replace " + self.nodeId()
                        : "add " + self.nodeId() + " --raft HOST:PORT --http HOST:PORT"));
    }
}
