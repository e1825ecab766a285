package io.trivet.torture.fault.process;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;

/** Stops one node after the other with SIGTERM, starts it again and waits until it is ready, as an operator would. */
public final class RollingRestart {

    private static final int TERMINATED = 143;
    private static final Duration STOP = Duration.ofSeconds(60);
    private static final Duration READY = Duration.ofSeconds(60);

    public static final Fault FAULT = Fault.of(
                    "restart", RollingRestart::strike, List.of(Variant.of(Target.ALL, "one by one", 0, 0)))
            .recoveringIn(Duration.ofSeconds(9));

    private RollingRestart() {}

    private static void strike(Injection injection) {
        for (NodeProcess node : injection.take()) {
            node.terminate();
            if (node.awaitExit(STOP).isEmpty()) {
                injection.violation(node, "has not ended within " + STOP.toSeconds() + " s after SIGTERM");
                node.kill9();
                injection.restartIfExited(node, Injection.KILLED);
            } else {
                injection.restartIfExited(node, TERMINATED);
            }
            Poll.until(
                    node + " is ready again",
                    READY,
                    () -> !node.alive() || node.client().ready());
            if (!node.alive()) {
                return; // FaultRunner reports it, and starts it again
            }
            injection.release(node);
        }
    }
}
