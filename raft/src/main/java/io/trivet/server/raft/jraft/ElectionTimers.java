package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Supplies JRaft's three election timers: a follower starts an election while it has no leader, a candidate starts
 * another when it gets no quorum, and a leader steps down when no quorum responds. JRaft finds this class through
 * {@code META-INF/services}.
 */
@SPI(priority = 1) // JRaft's own has 0
public final class ElectionTimers extends DefaultRaftTimerFactory {
    /** The conditions that suspend the timers of the node that this thread is starting. */
    private static final ThreadLocal<Hold> START =
            ThreadLocal.withInitial(() -> new Hold(CompletableFuture.completedFuture(null), () -> false));

    private record Hold(CompletableFuture<?> started, BooleanSupplier isHeld) {
        Timer timer(String name) {
            return new ElectionTimer(name, started, isHeld);
        }
    }

    /**
     * Starts a node, and suspends its timers until it has started. A node that is its whole cluster elects itself
     * during its start. If a timer began another election meanwhile, because the first takes long on a busy machine,
     * JRaft would fail to start.
     *
     * @param isHeld suspends them afterwards too, while it is true
     */
    static <T> T heldDuring(BooleanSupplier isHeld, Supplier<T> start) {
        CompletableFuture<Void> started = new CompletableFuture<>();
        START.set(new Hold(started, isHeld));
        try {
            return start.get();
        } finally {
            START.remove();
            started.complete(null);
        }
    }

    @Override
    public Timer getElectionTimer(boolean shared, String name) {
        return START.get().timer(name);
    }

    @Override
    public Timer getVoteTimer(boolean shared, String name) {
        return START.get().timer(name);
    }

    @Override
    public Timer getStepDownTimer(boolean shared, String name) {
        return START.get().timer(name);
    }
}
