package io.trivet.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.transport.IoThreads;
import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.xnio.XnioIoThread;
import org.xnio.channels.StreamSinkChannel;

class LongBodiesTest {
    /** XNIO looks at no socket while a task or a timer is due. */
    @Test
    void when_eachLongBodyLeavesASlowTask_then_socketsAreServedBetweenThem() throws Exception {
        List<String> handled = new CopyOnWriteArrayList<>();
        try (IoThreads threads = IoThreads.start("test", 1)) {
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
                    LongBodies.inTurn(thread, 1_000_000, handle);
                }
            });
            Poll.until(() -> handled.size() == 4);
        }
        assertEquals(List.of("body", "socket", "body", "body"), handled);
    }

    @Test
    void when_longBodiesAreReadyTogether_then_aShortOneWaitsOnlyForTheFirst() throws Exception {
        List<Integer> handled = new CopyOnWriteArrayList<>();
        try (IoThreads threads = IoThreads.start("test", 1)) {
            XnioIoThread thread = threads.worker().getIoThread();
            thread.execute(() -> List.of(1_000_000, 2_000_000, 3_000_000, 1)
                    .forEach(bytes -> LongBodies.inTurn(thread, bytes, () -> handled.add(bytes))));
            Poll.until(() -> handled.size() == 4);
        }
        assertEquals(List.of(1_000_000, 1, 2_000_000, 3_000_000), handled);
    }
}
