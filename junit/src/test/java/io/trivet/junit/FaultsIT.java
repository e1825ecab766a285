package io.trivet.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Lock;
import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each test leaves its faults behind, and needs a healthy cluster. */
@Tag("gate:api")
class FaultsIT {
    @RegisterExtension
    static final TrivetExtension TRIVET = TrivetExtension.nodes(3);

    private static final Duration SHORT = Duration.ofMillis(500);
    private static final TrivetLink LINK = TRIVET.link();

    private static TrivetClient client(String... endpoints) {
        return TrivetClient.builder(endpoints).timeout(Duration.ofSeconds(30)).build();
    }

    @Test
    void when_theLeaderIsKilled_then_aRequestInFlightGetsNoResponse_andOthersElect() {
        TrivetNode leader = TRIVET.leader();
        try (TrivetClient all = client(TRIVET.endpoints());
                TrivetClient one =
                        TrivetClient.builder(leader.endpoint()).repeats(false).build();
                Lock lock = all.lock("kill/lock")) {
            CompletableFuture<?> waiter = one.async().tryLock(lock.key(), Duration.ofMinutes(1));
            Poll.until(() -> all.locks(Range.prefix("kill/")).locks().get(0).waiting() == 1);

            leader.kill();

            Throwable failure =
                    assertThrows(CompletionException.class, waiter::join).getCause();
            assertEquals(
                    0, assertInstanceOf(OutcomeUnknownException.class, failure).status());
            assertFalse(leader.isRunning());
            assertNotEquals(leader, TRIVET.leader());
            long revision = all.put("kill/a", "1");
            leader.start();
            assertEquals(revision, one.get("kill/a").orElseThrow().modRevision());
        }
    }

    /** Of two nodes, one can be elected only with the vote of the other. */
    @Test
    void when_aLeaderIsKilled_then_itTransfersNothing() {
        try (TrivetCluster two = TrivetCluster.nodes(2).start()) {
            TrivetNode follower = two.followers().get(0);
            try (TrivetClient client = client(follower.endpoint())) {
                long term = client.status().term();
                two.leader().kill();
                assertEquals(term, client.status().term(), "a transfer would have elected the follower");
            }
        }
    }

    @Test
    void when_theLeaderIsIsolated_then_itServesOnlyStaleReads_untilItIsHealed() {
        TrivetNode old = TRIVET.leader();
        try (TrivetClient cutOff = client(old.endpoint());
                TrivetClient others = client(TRIVET.followers().get(0).endpoint())) {
            cutOff.put("isolate/a", "old");

            old.isolate();

            assertNotEquals(old, TRIVET.leader());
            assertEquals(1, TRIVET.followers().size());
            others.put("isolate/a", "new");
            old.restart();
            assertThrows(TrivetException.class, () -> cutOff.get("isolate/a", o -> o.timeout(SHORT)));
            assertEquals(
                    "old", cutOff.get("isolate/a", o -> o.stale()).orElseThrow().text());

            TRIVET.heal();

            assertEquals("new", cutOff.get("isolate/a").orElseThrow().text());
            TRIVET.leader().isolate();
        }
    }

    @Test
    void when_aLinkIsCut_then_itsClientLosesItsLock_andNoRequestArrives() {
        try (TrivetClient linked = client(LINK.endpoints());
                TrivetClient direct = client(TRIVET.endpoints())) {
            Lock lock = linked.lock("cut/lock", o -> o.ttl(Duration.ofSeconds(1)));

            LINK.cut();

            assertThrows(TrivetException.class, () -> linked.put("cut/a", "1", o -> o.timeout(SHORT)));
            direct.lock("cut/lock").close();
            assertFalse(lock.isHeld());

            LINK.heal();

            assertEquals(Optional.empty(), linked.get("cut/a"));
            LINK.cut();
        }
    }

    @Test
    void when_aLinkDropsResponses_then_aWriteIsAppliedOnce_andItsOutcomeIsUnknown() {
        try (TrivetClient linked = client(LINK.endpoints());
                TrivetClient direct = client(TRIVET.endpoints())) {
            assertEquals(Optional.empty(), linked.get("drop/a"));

            LINK.dropResponses();

            assertThrows(
                    OutcomeUnknownException.class,
                    () -> linked.put("drop/a", "1", o -> o.timeout(Duration.ofSeconds(2))));
            CompletableFuture<Long> retried = linked.async().put("drop/b", "1");
            Poll.until(() -> direct.count(Range.prefix("drop/")) == 2);
            assertFalse(retried.isDone());

            LINK.heal();

            assertEquals(retried.join(), direct.get("drop/b").orElseThrow().modRevision());
            assertTrue(direct.stream(Range.prefix("drop/")).allMatch(record -> record.version() == 1));
            LINK.dropResponses();
        }
    }

    @Test
    void when_aClusterHasOneNode_then_isolationIsRefused() {
        try (TrivetCluster one = TrivetCluster.nodes(1)) {
            TrivetNode node = one.leader();
            assertTrue(assertThrows(IllegalStateException.class, node::isolate)
                    .getMessage()
                    .contains("link()"));
        }
    }
}
