package io.trivet.server.service;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Runs long work in steps, each after the tasks that its executor has queued meanwhile. Stateless. */
final class Turns {
    private Turns() {}

    /**
     * Repeats a step until it returns true or throws. The first runs on this thread.
     *
     * @return completes on the thread of the last step
     */
    static CompletableFuture<Void> until(BooleanSupplier step, Executor executor) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        run(step, executor, done);
        return done;
    }

    private static void run(BooleanSupplier step, Executor executor, CompletableFuture<Void> done) {
        try {
            if (step.getAsBoolean()) {
                done.complete(null);
            } else {
                executor.execute(() -> run(step, executor, done));
            }
        } catch (RuntimeException | Error e) {
            done.completeExceptionally(e);
        }
    }
}
