package io.trivet.torture.fault.process;

import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Transfers the leadership from node to node through the API. */
public final class Transfer {

    private static final int LONGEST_PAUSE_MILLIS = 800;

    public static final Fault FAULT =
            Fault.of("transfer", Transfer::strike, List.of(Variant.of(Target.LEADER, "over and over", 500, 4000)));

    private Transfer() {}

    private static void strike(Injection injection) {
        long start = System.nanoTime();
        int accepted = 0;
        do {
            accepted += transfer(injection) ? 1 : 0;
            injection.hold(Duration.ofMillis(1 + injection.random().nextInt(LONGEST_PAUSE_MILLIS)));
        } while (!injection.stopping()
                && System.nanoTime() - start < injection.lasting().toNanos());
        injection.note(accepted + " transfers accepted");
    }

    private static boolean transfer(Injection injection) {
        Optional<NodeProcess> leader = injection.cluster().leader();
        if (leader.isEmpty()) {
            return false;
        }
        List<NodeProcess> others = injection.cluster().others(leader.get());
        NodeProcess to = others.get(injection.random().nextInt(others.size()));
        Reply reply = leader.get().client().transferLeader(to.id());
        return reply.ok();
    }
}
