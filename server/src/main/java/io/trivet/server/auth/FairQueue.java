package io.trivet.server.auth;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A queue in which networks take turns, and the users of each network too. So a client that adds many tasks delays its
 * own tasks, and those of others by one task each. Thread-safe.
 */
final class FairQueue<T> {
    private final int capacity;

    /** The tasks by network and user, each in the order of their next turns. No inner map or queue is empty. */
    private final Map<Object, Map<String, Deque<T>>> networks = new LinkedHashMap<>();

    private int size;

    FairQueue(int capacity) {
        this.capacity = capacity;
    }

    /**
     * Adds a task.
     *
     * @return the task that was dropped because the queue is full: the newest of the user with the most tasks, in the
     *     network with the most tasks; null if there was room
     */
    synchronized @Nullable T add(Object network, String user, T task) {
        networks.computeIfAbsent(network, absent -> new LinkedHashMap<>())
                .computeIfAbsent(user, absent -> new ArrayDeque<>())
                .add(task);
        if (size < capacity) {
            size++;
            return null;
        }
        Map<String, Deque<T>> users = Collections.max(networks.values(), Comparator.comparingInt(this::tasks));
        T dropped = Collections.max(users.values(), Comparator.comparingInt(Deque::size))
                .removeLast();
        users.values().removeIf(Deque::isEmpty);
        networks.values().removeIf(Map::isEmpty);
        return dropped;
    }

    private int tasks(Map<String, Deque<T>> users) {
        return users.values().stream().mapToInt(Deque::size).sum();
    }

    /**
     * Takes the task whose turn it is.
     *
     * @throws java.util.NoSuchElementException when there is none
     */
    synchronized T remove() {
        Map.Entry<Object, Map<String, Deque<T>>> network = removeFirst(networks);
        Map<String, Deque<T>> users = network.getValue();
        Map.Entry<String, Deque<T>> user = removeFirst(users);
        T task = user.getValue().remove();
        if (!user.getValue().isEmpty()) {
            users.put(user.getKey(), user.getValue());
        }
        if (!users.isEmpty()) {
            networks.put(network.getKey(), users);
        }
        size--;
        return task;
    }

    private static <K, V> Map.Entry<K, V> removeFirst(Map<K, V> map) {
        Map.Entry<K, V> first = Map.Entry.copyOf(map.entrySet().iterator().next());
        map.remove(first.getKey());
        return first;
    }
}
