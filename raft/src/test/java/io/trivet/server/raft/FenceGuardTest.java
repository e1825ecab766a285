package io.trivet.server.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Fence;
import org.junit.jupiter.api.Test;

/** The node has joined at index 10 of term 3. */
class FenceGuardTest {

    private static final String SELF = "self:1";

    private long lastIndex = 9;
    private int candidacies;
    private final FenceGuard guard = new FenceGuard(new Fence(10, 3), Address.parse(SELF), () -> lastIndex);

    @Test
    void when_theLogEndsBeforeTheFence_then_onlyLeadersFromItsTermOnAreAdmitted() {
        assertFalse(guard.admitsLeader(2));
        assertTrue(guard.admitsLeader(3));

        lastIndex = 10;
        assertTrue(guard.admitsLeader(2), "JRaft refuses that one, and tells it the term");
    }

    @Test
    void when_theLogEndsBeforeTheFence_then_theNodeVotesOnlyForOthers_andStandsOnce() {
        guard.onCandidacy(() -> candidacies++);
        assertTrue(guard.allowsVote("other:1"));
        assertFalse(guard.holdsElections());

        assertFalse(guard.allowsVote(SELF));
        assertTrue(guard.holdsElections());
        assertEquals(0, candidacies);

        lastIndex = 10;
        assertFalse(guard.holdsElections());
        assertTrue(guard.allowsVote(SELF));
        assertEquals(1, candidacies);
    }
}
