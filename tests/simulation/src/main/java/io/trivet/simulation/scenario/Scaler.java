package io.trivet.simulation.scenario;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig;
import io.trivet.simulation.cluster.Cluster;
import io.trivet.simulation.cluster.SimulatedMembers;
import io.trivet.statemachine.command.Member;
import java.time.Duration;
import java.util.Objects;

/** Moves a cluster towards a desired set of voters, with the steps of {@code trivet member sync}. */
final class Scaler {
    private Scaler() {}

    /** Asks the leader for the next step of one member. A refusal is ignored, as a later call retries. */
    static void step(Cluster cluster, int leader, int id, boolean isWanted) {
        SimulatedMembers members =
                Objects.requireNonNull(cluster.machine(leader).members());
        NodeConfig.Member configured = cluster.machine(id).config().self();
        Member listed = members.current().member(configured.id());
        Deadline deadline = deadline(cluster, leader);
        if (listed == null) {
            if (isWanted) {
                members.changes()
                        .add(
                                new Member(
                                        configured.id(),
                                        "",
                                        configured.raft().toString(),
                                        configured.http().toString(),
                                        true),
                                deadline);
            }
        } else if (!isWanted && listed.observer()) {
            members.changes().remove(listed.id(), deadline);
        } else if (!isWanted || (listed.observer() && !listed.instance().isEmpty())) {
            members.changes().observe(listed.id(), !isWanted, deadline);
        }
    }

    /** Asks a node to remove a member in one step, as {@code trivet member remove} does. */
    static void remove(Cluster cluster, int asked, int id) {
        SimulatedMembers members = cluster.machine(asked).members();
        if (members != null) {
            members.changes().remove(cluster.machine(id).config().nodeId(), deadline(cluster, asked));
        }
    }

    private static Deadline deadline(Cluster cluster, int asked) {
        return Deadline.after(Duration.ofSeconds(2), cluster.running(asked).scheduler());
    }
}
