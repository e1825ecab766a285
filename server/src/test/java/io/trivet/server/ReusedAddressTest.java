package io.trivet.server;

import io.trivet.testing.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member has an address that another cluster with the same ID still lists. That cluster's leader keeps sending to it. */
@Tag("gate")
class ReusedAddressTest extends ChangingCluster {
    @Test
    void when_itsOwnLeaderFallsSilent_then_itTakesPartInTheElection() throws Exception {
        settings.add("raft.election_timeout=1s");
        startAll("other");
        startObserver("gone", "other");
        stop("gone");
        move("c", address("gone").raft(), FreePorts.one());
        start("a", "a", "b", "c");
        start("b", "a", "b", "c");
        settings.add("raft.leader_priority=0");
        start("c", "a", "b", "c");
        awaitReady("a", "b", "c");
        String silent = await(() -> leader("c"), leader -> !leader.equals("c"));

        cluster.isolate(silent);

        await(() -> !leader("c").equals(silent) && put("c", "k", "v").status() < 300);
    }
}
