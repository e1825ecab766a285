package io.trivet.server.raft.membership;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.folder.NodeIdentity.State;
import io.trivet.statemachine.command.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks when a node starts that it still fits its cluster, as far as its store knows the members. */
final class MemberCheck {
    private static final Logger LOG = LoggerFactory.getLogger(MemberCheck.class);

    private MemberCheck() {}

    /**
     * Notes in the data folder that the cluster has removed it, so that the node does not start again.
     *
     * @return false when the node has left the cluster for another reason before, which stays noted
     */
    static boolean noteRemoved(DataFolder folder) {
        try {
            return folder.leave(
                    folder.identity().with(State.REMOVED, folder.identity().origin()));
        } catch (IOException e) {
            LOG.error("cannot note in {} that the node was removed", folder.root(), e);
            return true;
        }
    }

    /**
     * Compares the members in the configuration with the cluster's. The cluster's are the ones that count.
     *
     * @throws Refusal when the cluster knows this node at another address
     */
    static void checkLists(NodeConfig config, Members members, Path folder) {
        Member known = members.current().member(config.nodeId());
        // After a crash the store may still list the member that this one has replaced.
        if (known != null && (known.instance().isEmpty() || known.instance().equals(members.instance()))) {
            checkAddress(config, Members.addressed(known).raft(), members.list(), folder);
        }
        // Configurations need not list observers: there may be more than fit.
        List<NodeConfig.Member> there = members.list().stream()
                .filter(member -> !members.isObserver(member.id())
                        || config.members().stream()
                                .anyMatch(listed -> listed.id().equals(member.id())))
                .toList();
        String lists = Differences.between(config.members(), there);
        if (members.current().index() > 0 && !lists.isEmpty()) {
            LOG.warn(
                    "the configuration here and the cluster there list different members, and the cluster's count: {}",
                    lists);
        }
    }

    /**
     * A member gets another address only when a majority replaces it. So a majority must still be where the cluster
     * knows it.
     */
    private static void checkAddress(
            NodeConfig config, NodeConfig.Address known, List<NodeConfig.Member> members, Path folder) {
        NodeConfig.Member self = config.self();
        if (known.equals(self.raft())) {
            return;
        }
        String moved = "the configuration says that " + self.id() + " is at " + self.raft()
                + ", but the cluster knows it at " + known + ": ";
        long inPlace = members.stream()
                .filter(member -> !member.id().equals(self.id()))
                .filter(member -> config.members().stream()
                        .anyMatch(listed -> listed.raft().equals(member.raft())))
                .count();
        throw Reason.OTHER_ADDRESS.because(
                inPlace > members.size() / 2
                        ? moved + "correct the configuration, or start with an empty data folder after: bin/trivet"
                                + " member replace " + self.id() + " --raft " + self.raft() + " --http "
                                + self.http()
                        : moved
                                + "where most addresses have changed the members cannot agree on new ones; bring the"
                                + " old ones back, or save the data with bin/snapshot save FILE --data-dir "
                                + folder + " and restore it on all nodes with bin/restore");
    }
}
