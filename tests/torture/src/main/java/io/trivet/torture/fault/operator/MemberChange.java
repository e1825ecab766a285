package io.trivet.torture.fault.operator;

import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;

/** Changes a member's role, or removes it and adds it with an empty data directory. Afterwards all have their old roles. */
public final class MemberChange {

    /** A voter becomes an observer, or the reverse. */
    public static final Variant ROLE = Variant.of(Target.FOLLOWER, "changes its role", 0, 2000);

    private static final String LEAVES = "leaves and joins";

    public static final Fault FAULT = Fault.of(
                    "members",
                    MemberChange::strike,
                    List.of(
                            ROLE,
                            Variant.of(Target.LEADER, ROLE.detail(), 0, 2000),
                            Variant.of(Target.FOLLOWER, LEAVES, 0, 2000),
                            Variant.of(Target.LEADER, LEAVES, 0, 2000)))
            .takingData()
            .recoveringIn(Duration.ofSeconds(4));

    private MemberChange() {}

    private static void strike(Injection injection) {
        NodeProcess node = injection.takeWithData();
        Operator operator = injection.cluster().operator();
        boolean observer = injection.cluster().observers().contains(node);
        if (injection.variant().detail().equals(LEAVES)) {
            operator.remove(node);
            injection.hold();
            operator.add(node, observer);
        } else {
            operator.setRole(node, !observer);
            injection.hold();
            operator.setRole(node, observer);
        }
        injection.restored(node);
    }
}
