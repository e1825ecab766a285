package io.trivet.server.sabotage;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import net.bytebuddy.asm.Advice;

/** A read that arrives while a read-index round is under way is served by that round, whose index may be too old for it. */
public final class ReadJoinsRound {
    private static final Map<Object, CompletableFuture<Void>> LAST_READS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private ReadJoinsRound() {}

    @Advice.OnMethodExit
    static void join(@Advice.This Object barrier, @Advice.Return CompletableFuture<Void> read) {
        serveWithPrevious(barrier, read);
    }

    /** Serves a read together with the one before it, if that still waits. */
    public static void serveWithPrevious(Object barrier, CompletableFuture<Void> read) {
        CompletableFuture<Void> previous = LAST_READS.put(barrier, read);
        if (previous != null && !previous.isDone()) {
            previous.thenRun(() -> read.complete(null));
        }
    }
}
