package io.trivet.server.raft.join;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.raft.membership.Members;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks when a node starts that it still fits its cluster, as far as its store knows the members. */
final class MemberCheck {
    private static final Logger LOG = LoggerFactory.getLogger(MemberCheck.class);

    private MemberCheck() {}

    /** Warns if the configuration lists other members than the cluster, whose list takes precedence. */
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
