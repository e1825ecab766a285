package io.trivet.server.flow;

import static io.trivet.server.flow.FlowLimits.SMALL_BYTES;
import static io.trivet.server.flow.FlowLimits.STALL_TIME;
import static io.trivet.server.flow.FlowLimits.TICK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.flow.Transfers.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransfersTest {
    private static final Duration BODY = Duration.ofSeconds(30);
    private static final Duration QUEUE = Duration.ofSeconds(60);
    private static final int MIB = 1 << 20;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final NodeMemory memory = new NodeMemory(scheduler, MemoryBudget.ofHeap(128 * MIB));
    private final TestLink link = new TestLink();
    private final Transfers connection = new Transfers(scheduler, memory, new Transfers.Timeouts(BODY, QUEUE), link);
    private final List<Reason> aborted = new ArrayList<>();

    @Test
    void when_aClientHasStalled_then_itIsAbortedOnlyOnceAnotherWaits() {
        holdAllResponses();
        open(false);
        connection.reserveResponse(MIB, own -> {});
        link.pass(BODY.multipliedBy(2));
        assertEquals(List.of(), aborted);

        anotherWaits();
        link.pass(TICK);
        assertEquals(List.of(Reason.STALLED), aborted);
    }

    @Test
    void when_anyTransferOfAConnectionMoves_then_noneHasStalled() {
        holdAllResponses();
        anotherWaits();
        open(false);
        Transfers.Transfer moving = open(false);
        for (int i = 0; i < 20; i++) {
            link.pass(STALL_TIME);
            moving.moved(SMALL_BYTES);
        }
        link.pass(STALL_TIME);
        assertEquals(List.of(), aborted);

        moving.moved(SMALL_BYTES - 1);
        link.pass(TICK);
        assertEquals(List.of(Reason.STALLED, Reason.STALLED), aborted);
    }

    @Test
    void when_theNodeIsBehind_then_thatIsNotTheClientsTime() {
        holdAllResponses();
        anotherWaits();
        open(false);
        open(true);
        link.isNodeBehind = true;
        link.pass(BODY.multipliedBy(2));
        link.isNodeBehind = false;
        link.pass(STALL_TIME);

        assertEquals(List.of(), aborted);
    }

    @Test
    void when_othersWaitForMemoryThatATransferDoesNotHold_then_itStays() {
        connection.requests.take(memory.requests.limit());
        memory.requests.new Account().reserve(MIB, held -> {});
        open(false);
        link.pass(BODY);

        assertEquals(List.of(), aborted);
    }

    @Test
    void when_nobodyWaits_then_anUploadHasItsWholeTimeout() {
        open(true);
        link.pass(BODY);
        assertEquals(List.of(), aborted);

        link.pass(TICK);
        assertEquals(List.of(Reason.LATE), aborted);
    }

    @Test
    void when_buffersAreScarce_then_aStalledMessageGivesWay() {
        Transfers.UnfinishedMessage message = connection.new UnfinishedMessage() {
            @Override
            protected void abort(Reason reason) {
                finished();
            }
        };
        assertFalse(message.holds(memory.buffers.limit() + 1));
        assertTrue(message.holds(memory.buffers.limit()));

        link.pass(STALL_TIME.plus(TICK));
        assertEquals(0, memory.buffers.used());
    }

    @Test
    void when_aClientGaveNoDeadline_then_itWaitsWhileItsConnectionMakesProgress() {
        holdAllResponses();
        Transfers.Transfer moving = open(false);
        var patient = connection.await(connection.responses(), MIB, null);
        var hasty = connection.await(connection.responses(), MIB, QUEUE);
        for (int i = 0; i < 5; i++) {
            scheduler.advance(QUEUE.dividedBy(2));
            moving.moved(SMALL_BYTES);
        }
        link.runTasks();
        assertTrue(hasty.isDone());
        assertFalse(patient.isDone());

        scheduler.advance(QUEUE.plusSeconds(1));
        link.runTasks();
        assertFalse(memory.responses().hasWaiting());
        assertNull(patient.join());
    }

    private void holdAllResponses() {
        connection.responses().take(memory.responses().limit());
    }

    private void anotherWaits() {
        memory.responses().new Account().reserve(MIB, held -> {});
    }

    private Transfers.Transfer open(boolean isUpload) {
        Transfers.Transfer transfer = connection.new Transfer(isUpload, null) {
            @Override
            protected void abort(Reason reason) {
                aborted.add(reason);
            }
        };
        transfer.open();
        return transfer;
    }
}
