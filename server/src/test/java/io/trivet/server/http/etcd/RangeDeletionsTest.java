package io.trivet.server.http.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.auth.Authorizations;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.Request;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.outcome.Outcome;
import io.undertow.server.HttpServerExchange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RangeDeletionsTest {
    private static final Command.Transaction DELETION =
            new Command.Transaction(List.of(), List.of(new Operation.DeleteRange(KeyRange.ALL, 0)), List.of());
    private static final Outcome DONE = new Outcome.Transacted(2, true, List.of());

    private final ManualScheduler clock = new ManualScheduler();
    private final List<CompletableFuture<Outcome>> proposed = new ArrayList<>();
    private final RangeDeletions deletions = new RangeDeletions(
            (request, command) -> {
                proposed.add(new CompletableFuture<>());
                return proposed.get(proposed.size() - 1);
            },
            clock);
    private Limits limits;

    @BeforeEach
    void load() throws Exception {
        limits = ConfigLoader.load(null, List.of()).limits();
    }

    private CompletableFuture<Outcome> finish(Outcome first) {
        HttpServerExchange exchange = new HttpServerExchange(null);
        exchange.putAttachment(Request.THREAD, new TimedRequest(clock, Runnable::run, 0));
        Request request = new Request(exchange, null, new byte[0], new byte[0], limits, Authorizations.ALL, null);
        return deletions.finish(request, DELETION, first);
    }

    private CompletableFuture<Outcome> deleteLargeRange() {
        return finish(new Outcome.NotPossible(1, Outcome.Reason.TOO_LARGE, 0));
    }

    @Test
    void when_largeDeletionsOverlap_then_oneIsProposedAtATime() {
        CompletableFuture<Outcome> first = deleteLargeRange();
        deleteLargeRange();
        CompletableFuture<Outcome> third = deleteLargeRange();
        assertEquals(1, proposed.size());
        assertTrue(finish(DONE).isDone(), "an ordinary one does not wait");

        proposed.get(0).complete(DONE);
        assertEquals(DONE, first.getNow(null));
        assertEquals(2, proposed.size());

        proposed.get(1).completeExceptionally(FailureException.noLeader("it has stepped down"));
        assertEquals(3, proposed.size());
        assertFalse(third.isDone());
    }

    @Test
    void when_aLargeDeletionHasWaitedForItsWholeTimeout_then_itIsRefused() {
        deleteLargeRange();
        CompletableFuture<Outcome> late = deleteLargeRange();
        clock.advance(limits.maxTimeout().plusSeconds(1));
        deleteLargeRange();

        proposed.get(0).complete(DONE);

        assertEquals(
                Failure.Cause.OVERLOADED,
                late.handle((outcome, failure) -> Failure.causeOf(failure)).getNow(null));
        assertEquals(2, proposed.size(), "the next one has its turn");
    }
}
