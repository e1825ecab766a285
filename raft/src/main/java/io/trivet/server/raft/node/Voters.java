package io.trivet.server.raft.node;

import io.trivet.server.config.NodeConfig.Address;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The voters of a log's last configuration.
 *
 * @param old those before a change that is under way; otherwise empty
 */
public record Voters(List<Address> current, List<Address> old) {
    public List<Address> all() {
        return Stream.concat(current.stream(), old.stream()).distinct().toList();
    }

    /** During a change, a quorum needs more than half of each set. */
    public boolean areQuorum(Predicate<Address> some) {
        return isQuorumOf(current, some) && (old.isEmpty() || isQuorumOf(old, some));
    }

    private static boolean isQuorumOf(List<Address> voters, Predicate<Address> some) {
        return voters.stream().filter(some).count() > voters.size() / 2;
    }
}
