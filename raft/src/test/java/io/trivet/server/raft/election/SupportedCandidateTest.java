package io.trivet.server.raft.election;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SupportedCandidateTest {
    private static final Address FIRST = new Address("10.0.0.1", 7000);
    private static final Address SELF = new Address("10.0.0.2", 7000);
    private static final Address LAST = new Address("10.0.0.3", 7000);
    private static final EntryId OWN = new EntryId(10, 2);

    private final ManualScheduler clock = new ManualScheduler();
    private final SupportedCandidate supported = new SupportedCandidate(SELF, clock);

    @BeforeEach
    void begin() {
        supported.begin(2);
    }

    /** Lets the time for which a candidate is supported pass so many times. */
    private void hold(int times) {
        clock.advance(Duration.ofNanos(times * SupportedCandidate.HOLD));
    }

    @Test
    void when_logsAreEqual_then_itGivesWayToASmallerAddressAlone() {
        assertFalse(supported.supports(LAST, 2, OWN, OWN));
        assertTrue(supported.mayCampaign(2));
        assertTrue(supported.supports(FIRST, 2, OWN, OWN));
        assertFalse(supported.mayCampaign(2));
    }

    @Test
    void when_logsDiffer_then_theLongerOneCounts() {
        assertFalse(supported.supports(FIRST, 2, new EntryId(9, 2), OWN));
        assertFalse(supported.supports(FIRST, 2, new EntryId(20, 1), OWN));
        assertTrue(supported.supports(LAST, 2, new EntryId(11, 2), OWN));
    }

    @Test
    void when_itSupportsACandidate_then_noOtherUntilItAsksNoMore() {
        assertTrue(supported.supports(LAST, 2, new EntryId(11, 2), OWN));
        hold(1);
        assertFalse(supported.supports(FIRST, 2, new EntryId(12, 2), OWN));
        assertTrue(supported.supports(LAST, 2, new EntryId(11, 2), OWN));
        hold(1);
        assertFalse(supported.supports(FIRST, 2, new EntryId(12, 2), OWN));
        hold(2);
        assertTrue(supported.mayCampaign(2));
        assertTrue(supported.supports(FIRST, 2, OWN, OWN));
    }

    /** Somebody was elected in the new term, perhaps, and is heard soon. */
    @Test
    void when_theTermRises_then_itSupportsNobodyForAMoment() {
        assertFalse(supported.supports(FIRST, 3, OWN, OWN));
        assertFalse(supported.mayCampaign(3));
        hold(2);
        assertTrue(supported.mayCampaign(3));
        assertTrue(supported.supports(FIRST, 3, OWN, OWN));
    }

    @Test
    void when_anElectionBegins_then_itSupportsNobodyElse() {
        assertTrue(supported.decide(2));
        assertFalse(supported.supports(FIRST, 2, new EntryId(11, 2), OWN));
        assertFalse(supported.decide(2));
    }
}
