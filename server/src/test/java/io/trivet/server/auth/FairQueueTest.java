package io.trivet.server.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The name of a task has its network, its user, and a number. */
class FairQueueTest {
    private final FairQueue<String> queue = new FairQueue<>(6);

    private String add(String task) {
        return queue.add(task.charAt(0), task.substring(1, 2), task);
    }

    private List<String> removeAll() {
        return Stream.generate(queue::remove).limit(6).toList();
    }

    @Test
    void networksTakeTurns_andTheUsersOfEach() {
        Stream.of("Aa1", "Aa2", "Aa3", "Ab1", "Ba1", "Ba2").forEach(task -> assertNull(add(task)));
        assertEquals(List.of("Aa1", "Ba1", "Ab1", "Ba2", "Aa2", "Aa3"), removeAll());
    }

    @Test
    void when_itIsFull_then_theClientWithMostTasksLosesOne() {
        Stream.of("Aa1", "Ab1", "Ab2", "Ac1", "Ba1", "Ba2").forEach(this::add);
        assertEquals("Ab2", add("Ca1"));
        assertEquals("Ac2", add("Ac2"));
        assertEquals(List.of("Aa1", "Ba1", "Ca1", "Ab1", "Ba2", "Ac1"), removeAll());
    }
}
