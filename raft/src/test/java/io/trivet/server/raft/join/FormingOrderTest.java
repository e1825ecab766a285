package io.trivet.server.raft.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.raft.join.FormingOrder.Holder;
import io.trivet.server.raft.join.FormingOrder.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FormingOrderTest {
    private final ManualScheduler clock = new ManualScheduler();
    private final FormingOrder order = new FormingOrder(clock);

    @Test
    void when_anOrderIsNotRepeated_then_itExpires() {
        assertEquals(Holder.NONE, order.holder());
        for (int i = 0; i < 3; i++) {
            assertEquals(Outcome.PENDING, order.give());
            clock.advance(Duration.ofSeconds(9));
            assertEquals(Holder.THIS_NODE, order.holder());
        }
        clock.advance(Duration.ofSeconds(2));
        assertEquals(Holder.NONE, order.holder());
    }

    @Test
    void when_aClusterIsKnown_then_noOrderIsTaken() {
        order.setOutcome(Outcome.EXISTS);
        assertEquals(Outcome.EXISTS, order.give());
        assertEquals(Holder.NONE, order.holder());
    }
}
