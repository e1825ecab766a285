package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ResponsesTest {
    private final Map<String, CompletableFuture<Integer>> asked = new HashMap<>();
    private final Deadline deadline = Deadline.after(Duration.ofSeconds(1), new ManualScheduler());

    private CompletableFuture<Integer> ask(String member, Deadline by) {
        assertEquals(deadline, by);
        return asked.computeIfAbsent(member, any -> new CompletableFuture<>());
    }

    @Test
    void when_allAreAsked_then_eachHasAResponseOrAReason_inTheirOrder() {
        CompletableFuture<Responses<String, Integer>> all =
                Responses.ofAll(List.of("c", "b", "a"), deadline, this::ask);
        asked.get("a").complete(1);
        asked.get("b").completeExceptionally(new IOException("refused"));
        assertFalse(all.isDone());
        asked.get("c").complete(3);
        assertEquals(
                List.of(Map.entry("c", 3), Map.entry("a", 1)),
                List.copyOf(all.join().received().entrySet()));
        assertEquals(Map.of("b", "refused"), all.join().failures());
    }

    @Test
    void when_oneResponseIsEnough_then_aSilentMemberIsNotWaitedFor() {
        CompletableFuture<Responses<String, Integer>> some =
                Responses.until(List.of("a", "b", "silent"), deadline, this::ask, number -> number > 1);
        asked.get("a").complete(1);
        assertFalse(some.isDone());
        asked.get("b").complete(2);
        assertEquals(new Responses<>(Map.of("a", 1, "b", 2), Map.of()), some.getNow(null));
    }

    @Test
    void when_thereIsNoOtherMember_then_nothingIsWaitedFor() {
        assertTrue(Responses.ofAll(List.<String>of(), deadline, this::ask).isDone());
    }
}
