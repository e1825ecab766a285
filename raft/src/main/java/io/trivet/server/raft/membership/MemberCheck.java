package io.trivet.server.raft.membership;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.folder.NodeIdentity.State;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks when a node starts that it still fits its cluster, as far as its store knows the members. */
final class MemberCheck {
    private static final Logger LOG = LoggerFactory.getLogger(MemberCheck.class);

    private MemberCheck() {}

    /**
     * Notes in the data directory that the cluster has removed it, so that the node does not start again.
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

    /** Warns if the configuration lists other members than the cluster, whose list counts. */
    static void compareLists(NodeConfig config, Members members) {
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
}
