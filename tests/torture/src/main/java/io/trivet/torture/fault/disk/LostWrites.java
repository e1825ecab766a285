package io.trivet.torture.fault.disk;

import io.trivet.testing.Poll;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Fault.Needs;
import io.trivet.torture.fault.FaultRunner;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;

/**
 * Makes one of three voters lose writes that only one other voter has, and kills that other voter. The node detects its
 * lost writes, or is notified of them. It must not form a quorum with the third voter, and must repair itself when all
 * are back.
 */
public final class LostWrites {
    private static final String LOST_LOG = "lost log";
    private static final String OLDER_COPY = "older copy";
    private static final String KEY = FaultRunner.KEYS + "forgetting";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The timeout for two starts, a repair and an election. */
    private static final Duration DECISION = Duration.ofMinutes(2);

    private static final Duration WRITING = Duration.ofSeconds(1);

    public static final Fault FAULT = DataFault.of(
                    "forgetting",
                    LostWrites::strike,
                    List.of(
                            Variant.of(Target.ALL, LOST_LOG, 2000, 3000),
                            Variant.of(Target.ALL, OLDER_COPY, 2000, 3000)))
            .needing(Needs.settings(Supervisor::prepare))
            .recoveringIn(Duration.ofSeconds(14));

    private LostWrites() {}

    private static void strike(Injection injection) {
        List<NodeProcess> voters = DataFault.takeThreeVoters(injection);
        NodeProcess keeper = voters.get(0);
        NodeProcess rolledBack = voters.get(1);
        NodeProcess lagging = voters.get(2);
        boolean isCopy = injection.variant().detail().equals(OLDER_COPY);
        injection.riskData(rolledBack);
        if (isCopy) {
            rolledBack.kill9();
            DataFiles.keepCopy(rolledBack);
            rolledBack.start();
        }
        lagging.kill9();
        Poll.until(
                "two nodes acknowledge a write",
                TIMEOUT,
                () -> keeper.client().put(KEY, "", WriteOptions.PLAIN).ok());
        Poll.pause(WRITING);
        rolledBack.kill9();
        injection.corrupts(rolledBack);
        if (isCopy) {
            DataFiles.putBack(rolledBack);
            rolledBack.start();
            Poll.until(
                    rolledBack + " has met " + keeper,
                    TIMEOUT,
                    () -> injection.loggedSinceCorruption(rolledBack, "repairs itself") > 0
                            || rolledBack.client().ready());
            keeper.kill9();
        } else {
            keeper.kill9();
            DataFiles.loseRaft(rolledBack);
            rolledBack.start();
        }
        lagging.start();
        Poll.until(rolledBack + " waits for " + keeper + ", or forms a quorum without it", DECISION, () -> {
            injection.restartIfExited(
                    rolledBack, Supervisor.STORAGE_FAILED); // it exits if it notices only after its start
            return waitsFor(keeper, injection, rolledBack) || lagging.client().ready();
        });
        injection.hold();
        keeper.start();
        Supervisor.awaitRepair(injection, List.of(rolledBack), false);
    }

    /** A node names the missing voter only when it has the report of the other one. */
    private static boolean waitsFor(NodeProcess voter, Injection injection, NodeProcess node) {
        return injection.loggedSinceCorruption(node, "waits for the voters at [" + voter.raft() + "]") > 0;
    }
}
