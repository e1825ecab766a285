package io.trivet.torture.fault.process;

import io.trivet.torture.cluster.Clock;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Fault.Needs;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Sets the wall clock of one node wrong, while it runs or before it starts, and then right again. A node that starts with a wrong
 * clock gets the leadership, because only the leader's clock is written to the log.
 */
public final class ClockShift {

    private static final String FORWARDS = "forwards";
    private static final String BACKWARDS = "backwards";
    private static final String FROM_ITS_START = " from its start";
    private static final Duration START = Duration.ofSeconds(15);

    public static final Fault MINUTES = of("clock", Duration.ofMinutes(1), 10);

    /** Shifts the clock by more than the retention of an {@code Idempotency-Key}'s result. */
    public static final Fault DAYS = of("clock-days", Duration.ofDays(1), 30);

    private ClockShift() {}

    /**
     * @param unit the minimum offset of the clock
     * @param maxUnits the maximum offset, in units
     */
    private static Fault of(String name, Duration unit, int maxUnits) {
        List<Variant> variants = List.of(
                Variant.of(Target.LEADER, FORWARDS, 1500, 5000),
                Variant.of(Target.LEADER, BACKWARDS, 1500, 5000),
                Variant.of(Target.FOLLOWER, FORWARDS + FROM_ITS_START, 1500, 5000),
                Variant.of(Target.FOLLOWER, BACKWARDS + FROM_ITS_START, 1500, 5000));
        return Fault.of(name, injection -> strike(injection, unit, maxUnits), variants)
                .needing(Needs.own(Own.CLOCK))
                .recoveringIn(Duration.ofSeconds(2));
    }

    private static void strike(Injection injection, Duration unit, int maxUnits) {
        int seconds = Math.toIntExact(unit.toSeconds());
        Duration offset = Duration.ofSeconds(seconds + injection.random().nextInt(seconds * (maxUnits - 1)));
        String detail = injection.variant().detail();
        Duration shift = detail.startsWith(FORWARDS) ? offset : offset.negated();
        boolean restarts = detail.endsWith(FROM_ITS_START);
        NodeProcess node = restarts ? injection.take().get(0) : injection.choose();
        Clock clock = node.clock().orElseThrow();
        injection.note("by " + shift.toSeconds() + " s");
        try {
            if (restarts) {
                node.kill9();
                clock.set(shift);
                injection.restartIfExited(node, Injection.KILLED);
                injection.hold(START, () -> leads(injection, node));
            } else {
                clock.set(shift);
            }
            injection.hold();
        } finally {
            clock.set(Duration.ZERO);
        }
    }

    /** Whether the node is the leader. If it is not yet, this requests a transfer to it. */
    private static boolean leads(Injection injection, NodeProcess node) {
        Optional<NodeProcess> leader = injection.cluster().leader();
        if (leader.filter(other -> other != node).isPresent() && node.client().ready()) {
            leader.get().client().transferLeader(node.id());
        }
        return leader.filter(node::equals).isPresent();
    }
}
