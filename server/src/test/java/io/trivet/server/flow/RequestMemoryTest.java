package io.trivet.server.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.MemoryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestMemoryTest implements RequestMemory.Client {
    private static final int MIB = 1 << 20;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final NodeMemory memory = new NodeMemory(scheduler, MemoryBudget.ofHeap(494 * MIB)); // the default
    private final TestLink link = new TestLink();
    private final Transfers connection = new Transfers(scheduler, memory, new Transfers.Timeouts(MINUTE, MINUTE), link);
    private final CompletableFuture<Void> departure = new CompletableFuture<>();
    private final List<RequestMemory> requests = new ArrayList<>();

    @AfterEach
    void allIsGivenBack() {
        requests.forEach(RequestMemory::exchangeCompleted);
        link.runTasks();
        assertEquals(
                List.of(0L, 0L, 0L, 0L, 0L, 0L),
                List.of(
                        memory.requests.used(),
                        memory.transactions.used(),
                        memory.responses().used(),
                        memory.buffers.used(),
                        memory.lasting().used(),
                        memory.lastingBodies.used()));
    }

    @Test
    void when_aClientLeavesWhileItsWriteGoesOn_then_theReservationLasts() {
        RequestMemory put = request();
        assertTrue(put.tryReserve(MIB));
        put.workBegins();
        put.exchangeCompleted();
        assertTrue(memory.requests.used() > 2 * MIB);

        put.workEnds();
    }

    @Test
    void when_aTransactionFillsTheirMemory_then_anotherLargeOneWaits_andSmallOnesPass() {
        RequestMemory first = request();
        RequestMemory second = request();
        assertTrue(first.tryReserveTransaction(200_000));
        assertFalse(second.tryReserveTransaction(200_000));
        CompletableFuture<Boolean> reserved = second.reserveTransaction(200_000);
        assertTrue(request().tryReserveTransaction(3) && request().tryReserveTransaction(50));

        first.exchangeCompleted();
        link.runTasks();
        assertTrue(reserved.getNow(false) && second.tryReserveTransaction(200_000));
    }

    @Test
    void when_aRequestWaitsForASort_then_itHoldsNoMemoryOfResponses() {
        RequestMemory list = request();
        assertTrue(list.tryReserve(0) && list.tryReserveResponse(MIB));

        list.beforeWait(memory.sorts());

        assertEquals(0, memory.responses().used());
    }

    @Test
    void when_aRequestWouldWaitOutOfOrder_then_thatFails() {
        RequestMemory transaction = request();
        assertTrue(transaction.tryReserve(0));
        assertThrows(IllegalStateException.class, () -> transaction.reserve(MIB));
        assertTrue(transaction.tryReserveTransaction(1_000));
        assertThrows(IllegalStateException.class, () -> transaction.reserveTransaction(2_000));
    }

    @Test
    void when_aTransactionsResponseIsUnread_then_itsDecodedFormNoLongerCounts() {
        RequestMemory transaction = request();
        transaction.workBegins();
        assertTrue(transaction.tryReserveTransaction(1_000));

        transaction.workEnds();

        assertEquals(0, memory.transactions.used());
    }

    @Test
    void when_aWaiterHasALongKey_then_thatCounts() {
        assertEquals(0, FlowLimits.headBytes(1_000));
        RequestMemory poll = new RequestMemory(connection, FlowLimits.headBytes(32 << 10), this);
        requests.add(poll);
        assertTrue(poll.tryReserve(0));
        assertEquals(128 << 10, memory.requests.used());
        assertTrue(poll.tryStay(Stay.Reason.REQUESTED));
        assertEquals(128 << 10, memory.lasting().used());
    }

    @Test
    void when_aClientLeavesWhileItWaits_then_itLeavesTheQueue() {
        fill(request -> request.tryReserve(MIB));
        RequestMemory put = request();
        assertTrue(put.buffer(FlowLimits.STREAM_WINDOW_BYTES, MIB));
        CompletableFuture<Boolean> reserved = put.reserve(MIB);
        assertTrue(memory.requests.hasWaiting());

        departure.complete(null);

        assertFalse(reserved.getNow(true));
        assertFalse(memory.requests.hasWaiting());
    }

    @Test
    void when_largeBodiesFillAllTheyMay_then_smallRequestsAndStreamsAreServed() {
        fill(request -> request.tryReserve(MIB) && request.tryStay(Stay.Reason.REQUESTED));
        fill(request -> request.tryReserve(MIB));
        fill(request -> request.buffer(FlowLimits.STREAM_WINDOW_BYTES, MIB));

        RequestMemory small = request();
        assertTrue(small.buffer(0, 0));
        assertTrue(small.tryReserve(100));
        assertTrue(small.tryStay(Stay.Reason.REQUESTED));
        assertTrue(memory.lasting().used() < memory.lasting().limit() / 4);
    }

    @Test
    void when_streamsFillTheirQuota_then_requestsThatDoNotStayAreServed() {
        fill(request -> request.tryReserve(0) && request.tryStay(Stay.Reason.REQUESTED));

        assertTrue(request().tryReserve(MIB));
        assertTrue(memory.maxConnections() >= 12_000);
    }

    @Test
    void when_theDefaultHeapHasAllItsWatchStreams_then_thePoolsMakeRoomForThem() {
        long usual = memory.responses().limit();
        long watch = FlowLimits.watchBytes(1, 2 * 100); // with a key of 100 bytes
        for (int i = 0; i < 50_000; i++) {
            assertTrue(
                    request().tryStay(Stay.Reason.REQUESTED) && memory.lasting().tryTakeSpare(watch));
        }
        assertTrue(memory.responses().limit() < usual / 2);

        memory.lasting().release(50_000 * watch);
        requests.forEach(RequestMemory::exchangeCompleted);
        assertEquals(usual, memory.responses().limit());
    }

    @Test
    void when_theResponsesOfWritesAreFarAboveTheLimit_then_onlyAReservedOneIsCounted() {
        RequestMemory reserved = request();
        assertTrue(reserved.tryReserveResponse(MIB));
        fill(request -> request.takeResponse(MIB));

        assertEquals(2, memory.responses().used() / memory.responses().limit());
        assertTrue(reserved.takeResponse(MIB));
    }

    @Test
    void when_bodiesOfUnknownLengthGrow_then_shorterOnesStillCan_andHalfOfTheBuffersStayFree() {
        fill(request -> request.tryBufferMore(MIB));
        assertTrue(requests.size() > 12);

        assertTrue(request().tryBufferMore(FlowLimits.SMALL_BYTES));
        assertTrue(memory.buffers.used() <= memory.buffers.limit() / 2);
    }

    private void fill(Predicate<RequestMemory> admitted) {
        while (admitted.test(request())) {
            assertTrue(requests.size() < 200_000, "there is no limit");
        }
    }

    private RequestMemory request() {
        RequestMemory request = new RequestMemory(connection, 0, this);
        requests.add(request);
        return request;
    }

    @Override
    public @Nullable Duration deadline() {
        return null;
    }

    @Override
    public CompletableFuture<Void> departure() {
        return departure;
    }
}
