package io.trivet.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.transport.IoThreads;
import io.trivet.testing.Poll;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.xnio.XnioIoThread;

class LongBodiesTest {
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
