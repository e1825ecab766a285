package io.trivet.statemachine.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WorkerTest {
    private final List<String> done = new ArrayList<>();

    @Test
    void when_aTaskFails_then_laterOnesDoNotRunAndAwaitThrowsTheFailure() {
        IOException failure = new IOException("the sync has failed");
        try (Worker worker = new Worker("test")) {
            worker.submit(() -> done.add("first"));
            worker.submit(() -> {
                throw failure;
            });
            worker.submit(() -> done.add("third"));

            assertSame(failure, assertThrows(IOException.class, worker::await));
        }
        assertEquals(List.of("first"), done);
    }

    @Test
    void when_itsOwnerIsInterrupted_then_closeStillWaitsForTheRunningTask() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (Worker worker = new Worker("test")) {
            worker.submit(() -> {
                started.complete(null);
                released.join();
                done.add("running");
            });
            started.join();
            Thread.currentThread().interrupt();

            assertThrows(InterruptedIOException.class, worker::await);
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS).execute(() -> released.complete(null));
        }
        assertTrue(Thread.interrupted());
        assertEquals(List.of("running"), done);
    }
}
