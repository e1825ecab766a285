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
public final class Forgetting {
    private static final String LOST_LOG = "lost log";
    private static final String OLDER_COPY = "older copy";
    private static final String KEY = FaultRunner.KEYS + "forgetting";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** The timeout for two starts, a repair and an election. */
    private static final Duration DECISION = Duration.ofMinutes(2);

    private static final Duration WRITING = Duration.ofSeconds(1);

    public static final Fault FAULT = DataFault.of(
                    "forgetting",
                    Forgetting::strike,
                    List.of(
                            Variant.of(Target.ALL, LOST_LOG, 2000, 3000),
                            Variant.of(Target.ALL, OLDER_COPY, 2000, 3000)))
            .needing(Needs.settings(Supervisor::prepare))
            .mendedIn(Duration.ofSeconds(14));

    private Forgetting() {}

    private static void strike(Injection injection) {
        List<NodeProcess> voters = DataFault.takeThreeVoters(injection);
        NodeProcess keeper = voters.get(0);
        NodeProcess forgetful = voters.get(1);
        NodeProcess behind = voters.get(2);
        boolean isCopy = injection.variant().detail().equals(OLDER_COPY);
        injection.riskData(forgetful);
        if (isCopy) {
            forgetful.kill9();
            DataFiles.keepCopy(forgetful);
            forgetful.start();
        }
        behind.kill9();
        Poll.until(
                "two nodes acknowledge a write",
                PATIENCE,
                () -> keeper.client().put(KEY, "", WriteOptions.PLAIN).ok());
        Poll.pause(WRITING);
        forgetful.kill9();
        injection.damages(forgetful);
        if (isCopy) {
            DataFiles.putBack(forgetful);
            forgetful.start();
            Poll.until(
                    forgetful + " has met " + keeper,
                    PATIENCE,
                    () -> injection.loggedSinceDamage(forgetful, "repairs itself") > 0
                            || forgetful.client().ready());
            keeper.kill9();
        } else {
            keeper.kill9();
            DataFiles.loseRaft(forgetful);
            forgetful.start();
        }
        behind.start();
        Poll.until(forgetful + " waits for " + keeper + ", or forms a quorum without it", DECISION, () -> {
            injection.bringBack(forgetful, Supervisor.STORAGE_FAILED); // it exits if it notices only after its start
            return waitsFor(keeper, injection, forgetful) || behind.client().ready();
        });
        injection.hold();
        keeper.start();
        Supervisor.awaitRepair(injection, List.of(forgetful), false);
    }

    /** A node names the missing voter only when it has the report of the other one. */
    private static boolean waitsFor(NodeProcess voter, Injection injection, NodeProcess node) {
        return injection.loggedSinceDamage(node, "waits for the voters at [" + voter.raft() + "]") > 0;
    }
}
