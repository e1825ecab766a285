package io.trivet.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
    @Test
    void when_allThreadsAreBusy_then_begunHandshakesGoFirst_andThenTheNewest() {
        List<Runnable> tasks = new ArrayList<>();
        HandshakeQueue queue = new HandshakeQueue(task -> {
            if (!tasks.isEmpty()) {
                throw new RejectedExecutionException();
            }
            tasks.add(task);
        });
        List<String> computed = new ArrayList<>();
        for (String name : List.of("new 1", "begun 1", "new 2", "begun 2", "new 3")) {
            queue.add(() -> computed.add(name), name.startsWith("new"));
        }

        tasks.getFirst().run();

        assertEquals(List.of("begun 1", "begun 2", "new 3", "new 2", "new 1"), computed);
    }
}
