package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.storage.Change;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KeyWaitersTest {
    private static final KeyBytes A = key("a");
    private static final KeyBytes B = key("b");

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final KeyWaiters waiters = new KeyWaiters(tasks::add, change -> new KeyBytes(change.key()));
    private final Set<String> woken = new TreeSet<>();

    private static KeyBytes key(String text) {
        return new KeyBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private static KeyChange change(String key) {
        return new KeyChange(1, 0, new Change(Change.Kind.DELETE, key(key).bytes(), null), null);
    }

    @Test
    void when_keyChanges_then_thoseWhoWaitForItAreWokenOnAnotherThread() {
        waiters.add(A, () -> woken.add("first"));
        waiters.add(key("a"), () -> woken.add("second"));
        waiters.add(B, () -> woken.add("other"));
        waiters.changed(List.of(change("a"), change("c")));
        assertTrue(woken.isEmpty(), "the apply thread does none of it");
        tasks.remove().run();
        assertEquals(Set.of("first", "second"), woken);
    }

    @Test
    void when_nobodyWaitsForTheKey_then_aChangeMakesNoTask() {
        Runnable left = () -> woken.add("left");
        waiters.add(A, left);
        waiters.remove(A, left);
        waiters.changed(List.of(change("a")));
        waiters.add(A, left);
        waiters.changed(List.of(change("b")));
        assertTrue(tasks.isEmpty());
    }

    @Test
    void when_oneIsRemoved_then_theOthersGoOnWaiting() {
        Runnable left = () -> woken.add("left");
        waiters.add(A, left);
        waiters.add(A, () -> woken.add("waiting"));
        waiters.remove(A, left);
        waiters.changed(List.of(change("a")));
        tasks.remove().run();
        assertEquals(Set.of("waiting"), woken);
    }

    @Test
    void when_contentIsReplaced_then_allAreWoken() {
        waiters.add(A, () -> woken.add("a"));
        waiters.add(B, () -> woken.add("b"));
        waiters.replaced();
        tasks.remove().run();
        assertEquals(Set.of("a", "b"), woken);
    }
}
