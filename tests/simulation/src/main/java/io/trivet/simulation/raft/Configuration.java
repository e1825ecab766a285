package io.trivet.simulation.raft;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.Voters;
import java.util.List;

/** The voters and the observers. As in JRaft, both are known only by their addresses. */
public record Configuration(Voters voters, List<Address> observers) {
    public static Configuration of(List<Address> voters, List<Address> observers) {
        return new Configuration(new Voters(voters, List.of()), observers);
    }

    boolean isJoint() {
        return !voters.old().isEmpty();
    }

    public boolean votes(Address member) {
        return voters.current().contains(member) || voters.old().contains(member);
    }
}
