package io.trivet.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.ForgetfulNat.Reaction;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client with one address, whose idle connections have died unnoticed. */
class IdleConnectionsTest {
    private static final int IDLE = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration ATTEMPT = TIMEOUT.dividedBy(3);

    private final ManualClock clock = new ManualClock();
    private ForgetfulNat nat;
    private TrivetClient client;

    @BeforeEach
    void openConnections() throws IOException {
        nat = new ForgetfulNat();
        client = Clients.of(clock, TIMEOUT, nat.uri());
        getAtOnce(IDLE);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        nat.close();
    }

    private void getAtOnce(int calls) {
        nat.respondInBurstsOf(calls);
        Stream.generate(() -> client.async().get("a")).limit(calls).toList().forEach(CompletableFuture::join);
        nat.respondInBurstsOf(1);
    }

    private void timeOut(Duration attempt) throws InterruptedException {
        nat.takeUnanswered();
        Poll.until(() -> clock.hasTimerIn(attempt));
        clock.advance(attempt);
    }

    @Test
    void when_theyAreSilent_then_aCallLosesOneAttempt() throws Exception {
        nat.forgetAll(Reaction.SILENCE);
        CompletableFuture<?> get = client.async().get("a");
        timeOut(ATTEMPT);

        get.get();
        assertEquals(0, nat.unanswered());
    }

    @Test
    void when_theyAreSilent_then_aLockIsRenewedInTime() throws Exception {
        Duration ttl = Duration.ofSeconds(10);
        Lock lock = client.lock("job", o -> o.ttl(ttl));
        nat.forgetAll(Reaction.SILENCE);
        Duration due = ttl.dividedBy(3);
        clock.advance(due);
        Duration attempt = ttl.minus(ttl.dividedBy(10)).minus(due).dividedBy(3);
        timeOut(attempt);

        Poll.until("the next renewal is scheduled", () -> clock.hasTimerIn(due.minus(attempt)));
        assertTrue(lock.isHeld());
        assertEquals(0, nat.unanswered());
    }

    @Test
    void when_theyAreSilent_andTheProgramGivesUpEarly_then_itsNextCallSucceeds() throws Exception {
        nat.forgetAll(Reaction.SILENCE);
        CompletableFuture<?> first = client.async().get("a");
        nat.takeUnanswered();
        first.cancel(false);

        client.get("a");
        assertEquals(0, nat.unanswered());
    }

    @ParameterizedTest
    @EnumSource
    void when_aCallAsksEachNodeOnce_then_aDeadConnectionDoesNotCount(Reaction reaction) throws Exception {
        nat.forgetAll(reaction);
        CompletableFuture<String> leader = client.async().status().thenApply(status -> status.leader());
        if (reaction == Reaction.SILENCE) {
            timeOut(ATTEMPT);
        }

        assertEquals("a", leader.get());
    }

    @Test
    void when_aWriteCannotBeRetried_then_itTakesNoIdleConnection() {
        nat.forgetAll(Reaction.RESET);

        client.removeMember("node4");
        assertEquals(0, nat.unanswered());
    }

    @Test
    void when_retriesAreOff_then_aWriteOnADeadConnectionIsNotRepeated() {
        try (TrivetClient once =
                TrivetClient.builder(nat.uri().toString()).repeats(false).build()) {
            once.put("a", "1");
            nat.forgetAll(Reaction.RESET);

            assertThrows(OutcomeUnknownException.class, () -> once.put("a", "2"));
            assertEquals(IDLE + 1, nat.acceptedConnections());
        }
    }

    @Test
    void when_aLongPollIsGivenUp_then_connectionsThatHaveRespondedSinceAreKept() throws Exception {
        CompletableFuture<?> poll = client.async().get("held", o -> o.waitFor(Duration.ofMinutes(1)));
        nat.takeUnanswered();
        getAtOnce(IDLE - 1);
        poll.cancel(false);

        getAtOnce(IDLE - 1);
        assertEquals(IDLE, nat.acceptedConnections());
    }
}
