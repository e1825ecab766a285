package io.trivet.server.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.flow.FlowLimits;
import io.trivet.server.transport.IoThreads;
import io.trivet.testing.Poll;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.xnio.IoUtils;
import org.xnio.XnioIoThread;
import org.xnio.channels.StreamSinkChannel;

class TurnBudgetTest {
    private final TurnBudget turn = new TurnBudget();

    /** XNIO looks at no socket while a task or a timer is due. */
    @Test
    void when_eachLongBodyLeavesASlowTask_then_socketsAreServedBetweenThem() throws Exception {
        List<String> handled = new CopyOnWriteArrayList<>();
        try (IoThreads threads = IoThreads.start("test", 1, () -> false)) {
            XnioIoThread thread = threads.worker().getIoThread();
            StreamSinkChannel socket = thread.createHalfDuplexPipe().getRightSide();
            socket.getWriteSetter().set(ready -> {
                socket.suspendWrites();
                handled.add("socket");
            });
            Runnable handle = () -> {
                handled.add("body");
                thread.execute(() -> Poll.pause(Duration.ofMillis(10)));
            };
            thread.execute(() -> {
                socket.resumeWrites();
                for (int i = 0; i < 3; i++) {
                    turn.run(FlowLimits.TURN_BYTES, handle);
                }
            });
            Poll.until(() -> handled.size() == 4);
        }
        assertEquals(List.of("body", "socket", "body", "body"), handled);
    }

    @Test
    void when_connectionsComeInABurst_then_otherSocketsAreServedBetweenThem() throws Exception {
        int burst = 300;
        AtomicInteger inTurn = new AtomicInteger();
        List<Integer> places = new CopyOnWriteArrayList<>();
        List<Socket> clients = new ArrayList<>();
        try (TestListener server = new TestListener(null, exchange -> places.add(inTurn.incrementAndGet()))) {
            StreamSinkChannel other = server.thread().createHalfDuplexPipe().getRightSide();
            other.getWriteSetter().set(ready -> inTurn.set(0));
            other.resumeWrites();
            CompletableFuture<Void> connected = new CompletableFuture<>();
            server.thread().execute(connected::join);
            for (int i = 0; i < burst; i++) {
                clients.add(new Socket(server.address.getAddress(), server.address.getPort()));
                clients.get(i)
                        .getOutputStream()
                        .write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            }
            connected.complete(null);
            Poll.until(() -> places.size() == burst);
        } finally {
            clients.forEach(IoUtils::safeClose);
        }

        assertEquals(FlowLimits.TURN_BYTES / FlowLimits.ACCEPT_COST, Collections.max(places));
    }
}
