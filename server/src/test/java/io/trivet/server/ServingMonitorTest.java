package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.raft.ClusterContact;
import io.trivet.server.raft.election.ContactState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ServingMonitorTest implements ClusterContact {
    private static final Duration LONG = Duration.ofHours(1);

    /** Two election timeouts and the interval of the freshness probe. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<Boolean> changes = new ArrayList<>();
    private Duration staleness;
    private ContactState contact = ContactState.NO_QUORUM;
    private int checks;
    private ServingMonitor monitor;

    @BeforeEach
    void create() throws Exception {
        monitor =
                new ServingMonitor(scheduler, ConfigLoader.load(null, List.of()).raft(), this, changes::add);
    }

    @Override
    public Duration staleness() {
        return staleness;
    }

    @Override
    public String hang() {
        return "";
    }

    @Override
    public ContactState contact() {
        checks++;
        return contact;
    }

    private Duration check(Duration age) {
        staleness = age;
        return monitor.check();
    }

    @Test
    void when_noReadWasConfirmedYet_then_theNodeDoesNotServe() {
        check(null);
        check(null);
        assertEquals(List.of(), changes);
        check(Duration.ZERO);
        assertEquals(List.of(true), changes);
    }

    @Test
    void when_theNodeIsCutOff_then_itServesAgainOnceAReadIsConfirmed() {
        check(Duration.ZERO);
        contact = ContactState.PARTITIONED;
        check(LONG);
        check(LONG);
        check(Duration.ZERO);
        assertEquals(List.of(true, false, true), changes);
    }

    @Test
    void when_noMemberHasALeader_then_theNodeGoesOn() {
        check(Duration.ZERO);
        check(LONG);
        assertEquals(List.of(true), changes);
    }

    @Test
    void when_aNodeThatIsCutOffLearnsThatTheOthersHaveEnded_then_itServesAgain() {
        check(Duration.ZERO);
        for (ContactState now : List.of(ContactState.LEADER, ContactState.PARTITIONED, ContactState.LEADER)) {
            contact = now;
            scheduler.advance(Duration.ofSeconds(1));
            check(LONG);
        }
        assertEquals(List.of(true, false), changes);

        contact = ContactState.NO_QUORUM;
        scheduler.advance(Duration.ofSeconds(1));
        check(LONG);
        assertEquals(List.of(true, false, true), changes);
    }

    /** Each time it may wait for the other members. */
    @Test
    void when_noMemberHasALeader_then_thatIsCheckedOnceASecond() {
        monitor.start();
        staleness = Duration.ZERO;
        scheduler.advance(Duration.ofMillis(10));
        staleness = LONG;
        scheduler.advance(PATIENCE);
        scheduler.advance(Duration.ofSeconds(10));
        assertEquals(11, checks);
        assertEquals(List.of(true), changes);
    }

    @Test
    void when_aReadWasConfirmed_then_theNextCheckIsWhenItWouldBeOld() {
        assertEquals(Duration.ofMillis(10), check(null));
        assertEquals(PATIENCE, check(Duration.ZERO));
        assertEquals(PATIENCE.minusSeconds(1), check(Duration.ofSeconds(1)));
        assertEquals(Duration.ofMillis(10), check(PATIENCE));
        contact = ContactState.PARTITIONED;
        assertEquals(Duration.ofMillis(10), check(LONG));
        assertEquals(List.of(true, false), changes);
    }
}
