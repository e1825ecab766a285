package io.trivet.torture.fault.disk;

import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;

/** Kills a node with SIGKILL and deletes its data directory. Its successor may be paused while it loads its data. */
public final class Replace {

    private static final String PAUSES = "with pauses";
    private static final int MAX_PAUSES = 3;
    private static final int LONGEST_PAUSE_MILLIS = 3_000;
    private static final int LONGEST_STEP_MILLIS = 1_500;

    public static final Fault FAULT = DataFault.of(
            "replace",
            Replace::strike,
            List.of(
                    Variant.of(Target.LEADER, 0, 3000),
                    Variant.of(Target.FOLLOWER, 0, 3000),
                    Variant.of(Target.FOLLOWER, PAUSES, 0, 3000)));

    private Replace() {}

    private static void strike(Injection injection) {
        NodeProcess node = injection.takeWithData();
        node.kill9();
        injection.hold();
        boolean pauses = injection.variant().detail().equals(PAUSES);
        DataFault.replace(injection, node, pauses ? () -> pause(injection, node) : () -> {});
    }

    private static void pause(Injection injection, NodeProcess node) {
        int pauses = 1 + injection.random().nextInt(MAX_PAUSES);
        for (int i = 0; i < pauses && !injection.stopping(); i++) {
            injection.hold(upTo(injection, LONGEST_STEP_MILLIS));
            node.pause();
            injection.hold(upTo(injection, LONGEST_PAUSE_MILLIS));
            node.resume();
        }
        injection.note(pauses + " pauses while it loaded its data");
    }

    private static Duration upTo(Injection injection, int millis) {
        return Duration.ofMillis(injection.random().nextInt(millis));
    }
}
