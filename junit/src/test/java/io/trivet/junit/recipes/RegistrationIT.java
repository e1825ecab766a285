package io.trivet.junit.recipes;

import static io.trivet.client.Registration.State.CLOSED;
import static io.trivet.client.Registration.State.LOST;
import static io.trivet.client.Registration.State.REGISTERED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.Range;
import io.trivet.client.Registration;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.Permission;
import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class RegistrationIT extends WithCluster {
    private final Events<Registration.State> events = new Events<>();

    private Registration register(TrivetClient client, String key) {
        return client.register(key, "1", o -> events.listenTo(o).ttl(TTL));
    }

    private String leaseOf(String key) {
        return direct.get(key).orElseThrow().lease();
    }

    @Test
    void when_anOutageOutlastsTheTtl_then_theRecordComesBackWithItsLatestValue() throws Exception {
        try (Registration me = register(linked, "web/a")) {
            assertEquals("1", stored("web/a"));
            assertEquals(me.update("2"), direct.get("web/a").orElseThrow().modRevision());

            link.cut();

            Poll.until(() -> stored("web/a").equals("missing"));
            assertEquals(LOST, me.state());
            assertInstanceOf(TrivetException.class, events.nextFailure());
            assertThrows(OutcomeUnknownException.class, () -> me.update("3"));

            link.heal();

            for (Registration.State state : List.of(REGISTERED, LOST, REGISTERED)) {
                events.expect(state);
            }
            assertEquals("3", stored("web/a"));
        }
        events.expect(CLOSED);
        assertEquals("missing", stored("web/a"));
    }

    /** The node allows fewer operations than one read of the records has. */
    @Test
    void when_manyAreRegistered_then_theyShareOneLease_andEachIsRepaired() {
        List<Registration> all = IntStream.range(0, 150)
                .mapToObj(i -> register(direct, "web/" + i))
                .toList();
        assertEquals(1, direct.leases().size());

        direct.delete("web/0");
        direct.put("web/149", "overwritten");
        direct.put("web/77", "overwritten", o -> o.keepTtl());
        Poll.until(() -> direct.stream(Range.all())
                        .filter(record -> record.text().equals("1"))
                        .count()
                == 150);

        direct.endLease(leaseOf("web/0"));
        all.get(1).update("2"); // before a keepalive has noticed
        Poll.until(() -> direct.count(Range.all()) == 150);

        all.get(0).close();
        assertEquals(149, direct.count(Range.all()));
        assertThrows(IllegalStateException.class, () -> all.get(0).update("2"));
        assertThrows(IllegalStateException.class, () -> register(direct, "web/1"));
        all.forEach(Registration::close);
        assertEquals(List.of(), direct.leases());
    }

    /** The lease outlives the outage, and would keep the record for ever. */
    @Test
    void when_oneIsClosedDuringAnOutage_then_itsRecordGoesAfterwards_andTheOthersStay() {
        Duration hour = Duration.ofHours(1);
        try (Registration kept =
                linked.register("web/a", "1", o -> events.listenTo(o).ttl(hour))) {
            Registration closed = linked.register("web/b", "1", o -> o.ttl(hour));
            long created = direct.get(kept.key()).orElseThrow().createRevision();

            link.cut();
            closed.close();
            assertThrows(TrivetException.class, () -> linked.register("web/c", "1", o -> o.ttl(hour)));
            link.heal();

            Poll.until(() -> direct.count(Range.all()) == 1);
            assertEquals(created, direct.get(kept.key()).orElseThrow().createRevision());
        }
    }

    @Test
    void when_writesHaveUnknownOutcomes_then_theLeaseEndsUpWithExactlyTheOpenRegistrations() {
        Duration hour = Duration.ofHours(1);
        try (Registration me =
                linked.register("web/a", "1", o -> events.listenTo(o).ttl(hour))) {
            link.dropResponses();
            assertThrows(OutcomeUnknownException.class, () -> linked.register("web/b", "1", o -> o.ttl(hour)));
            assertThrows(OutcomeUnknownException.class, () -> me.update("2"));
            assertEquals("1", stored("web/b"));
            link.heal();

            me.update("3");

            assertEquals("3", stored("web/a"));
            assertEquals("missing", stored("web/b"));
        }
    }

    @Test
    void when_anUpdateIsRefused_then_anEarlierOneWithAnUnknownOutcomeStays() {
        try (Registration me =
                linked.register("web/a", "1", o -> events.listenTo(o).ttl(TTL.multipliedBy(3)))) {
            link.dropResponses();
            assertThrows(OutcomeUnknownException.class, () -> me.update("2"));
            link.heal();
            assertEquals(
                    413,
                    assertThrows(TrivetException.class, () -> me.update("x".repeat(2_000)))
                            .status());

            direct.delete("web/a");

            Poll.until(() -> direct.get("web/a").isPresent());
            assertEquals("2", stored("web/a"));
        }
    }

    /** Holds up a client's attempts, by blocking while it supplies their token. */
    private static final class Stall implements Supplier<String> {
        final CompletableFuture<Void> reached = new CompletableFuture<>();
        private volatile CompletableFuture<String> token = CompletableFuture.completedFuture(ROOT_TOKEN);

        void during(Runnable action) {
            token = new CompletableFuture<>();
            try {
                action.run();
            } finally {
                token.complete(ROOT_TOKEN);
            }
        }

        @Override
        public String get() {
            if (!token.isDone()) {
                reached.complete(null);
            }
            return token.join();
        }
    }

    /** Runs a call that an interrupt ends, once the attempt is held up. */
    private static void giveUp(Stall stall, Executable call) {
        stall.reached.thenRun(Thread.currentThread()::interrupt);
        assertThrows(OutcomeUnknownException.class, call);
        assertTrue(Thread.interrupted());
    }

    private Registration registerForAnHour(TrivetClient client, String key) {
        return client.register(key, "1", o -> events.listenTo(o).ttl(Duration.ofHours(1)));
    }

    @Test
    void when_anotherAttemptIsInProgress_then_aCallStillEndsAfterItsTimeout() {
        Stall stall = new Stall();
        try (TrivetClient client =
                builder(trivet.endpoints()).timeout(TTL).token(stall).build()) {
            Registration me = registerForAnHour(client, "web/a");
            stall.during(() -> {
                assertThrows(OutcomeUnknownException.class, () -> me.update("2"));
                assertThrows(OutcomeUnknownException.class, () -> registerForAnHour(client, "web/b"));
            });

            Poll.until(() -> stored("web/a").equals("2") && stored("web/b").equals("missing"));
        }
    }

    @Test
    void when_registerHasGivenUp_then_itTakesNoKeyLater() {
        Stall stall = new Stall();
        try (TrivetClient client = builder(trivet.endpoints()).token(stall).build()) {
            stall.during(() -> {
                giveUp(stall, () -> registerForAnHour(client, "web/a"));
                direct.put("web/a", "successor");
            });

            registerForAnHour(client, "web/b"); // comes after the earlier attempt

            assertEquals("successor", stored("web/a"));
        }
    }

    @Test
    void when_aRepeatedUpdateIsRefused_then_theOneBeforeItIsWrittenBeforeTheNextCheck() {
        Stall stall = new Stall();
        try (TrivetClient client = builder(trivet.endpoints()).token(stall).build()) {
            Registration other = registerForAnHour(client, "web/other");
            Registration me = registerForAnHour(client, "web/a");
            String tooLarge = "x".repeat(2_000);
            stall.during(() -> {
                giveUp(stall, () -> other.update("2"));
                List.of("2", tooLarge, tooLarge).forEach(value -> giveUp(stall, () -> me.update(value)));
            });

            Poll.until(() -> stored("web/a").equals("2"));
        }
    }

    @Test
    void when_aKeyIsMalformed_then_onlyItsCallFails() {
        assertThrows(IllegalArgumentException.class, () -> direct.register("web/\uD800", "1"));
        assertThrows(IllegalArgumentException.class, () -> direct.elect("web/\uD800", "1", lock -> {}));
    }

    @Test
    void when_aValueOrKeyIsRefused_then_theCallThrows_andTheRestStays() throws Exception {
        String secret = direct.createToken("web", Permission.writeKey("web/a")).secret();
        try (TrivetClient limited = builder(trivet.endpoints()).token(secret).build();
                Registration me = register(limited, "web/a")) {
            assertEquals(
                    403,
                    assertThrows(TrivetException.class, () -> limited.register("db/a", "1", o -> o.ttl(TTL)))
                            .status());
            assertEquals(
                    413,
                    assertThrows(TrivetException.class, () -> me.update("x".repeat(2_000)))
                            .status());

            direct.delete("web/a");

            Poll.until(() -> stored("web/a").equals("1"));
        }
    }

    @Test
    void when_twoProcessesRegisterOneKey_then_theLaterOneKeepsIt_untilItCloses() throws Exception {
        try (Registration first = register(linked, "web/a")) {
            events.expect(REGISTERED);
            try (Registration second = direct.register("web/a", "2")) {
                events.expect(LOST);
                assertTrue(events.nextFailure().getMessage().contains(leaseOf(second.key())));
                events.nextFailure();
                assertEquals(2, direct.get("web/a").orElseThrow().version());
            }
            events.expect(REGISTERED);
            assertEquals("1", stored(first.key()));
        }
    }

    @Test
    void when_anOldProcessRecoversAndCloses_then_itsSuccessorsRecordsStay() {
        try (Registration own = register(linked, "web/own")) {
            List<Registration> old = List.of(register(linked, "web/a"), register(linked, "web/b"));
            old.forEach(taken -> direct.register(taken.key(), "2"));

            link.cut();
            Poll.until(() -> stored(own.key()).equals("missing"));
            link.heal();
            Poll.until(() -> own.state() == REGISTERED);
            assertThrows(OutcomeUnknownException.class, () -> old.get(0).update("3"));
            old.forEach(Registration::close);

            old.forEach(taken ->
                    assertEquals(2, direct.get(taken.key()).orElseThrow().version()));
        }
    }

    @Test
    void when_theClientIsClosed_then_noLossIsReported() throws Exception {
        register(linked, "web/a");
        linked.close();
        events.expect(REGISTERED);
        events.expect(CLOSED);
    }
}
