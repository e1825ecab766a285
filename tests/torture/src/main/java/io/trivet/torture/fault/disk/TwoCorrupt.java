package io.trivet.torture.fault.disk;

import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.List;
import java.util.stream.Stream;

/** Kills all nodes under load, and flips a bit on two of three voters, in different places. The cluster must serve again by itself. */
public final class TwoCorrupt {
    private static final String LOG = "raft/log";
    private static final String STORE = "store";
    private static final String AND = " and ";

    public static final Fault FAULT = DataFault.of(
                    "two-damaged",
                    TwoCorrupt::strike,
                    Stream.of(
                                    LOG + AND + STORE,
                                    STORE + AND + STORE,
                                    LOG + AND + LOG,
                                    "raft/snapshot" + AND + "raft/meta")
                            .map(parts -> Variant.of(Target.ALL, parts, 0, 500))
                            .toList())
            .needing(FileCorruption.NEEDS);

    private TwoCorrupt() {}

    /**
     * Two nodes that may both have lost their last entry cannot know what they have acknowledged, so the end of one log
     * is spared.
     */
    private static void strike(Injection injection) {
        List<NodeProcess> voters = DataFault.takeThreeVoters(injection);
        injection.riskData(voters.get(0));
        injection.cluster().killAll();
        String[] parts = injection.variant().detail().split(AND, -1);
        FileCorruption.corrupt(injection, voters.get(0), parts[0], Harm.BIT, 0, parts[0].equals(LOG) ? 0.3 : 1);
        FileCorruption.corrupt(injection, voters.get(1), parts[1], Harm.BIT, parts[1].equals(LOG) ? 0.5 : 0, 1);
        injection.hold();
        injection.cluster().startAll();
        Supervisor.awaitRepair(injection, voters.subList(0, 2), false);
    }
}
