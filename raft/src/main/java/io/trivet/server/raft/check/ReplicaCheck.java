package io.trivet.server.raft.check;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.directory.Corruption;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Integrity.Check;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.statemachine.ChangeListener;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts a {@link CheckRun} for each {@link Command.Check} that the store applies, and aborts the previous one. These
 * and the {@link Scrubber} share a thread of their own. Thread-safe; nothing blocks.
 */
public final class ReplicaCheck implements ChangeListener, AutoCloseable {
    private static final Duration FIRST_SCRUB = Duration.ofSeconds(1);

    /**
     * What a run needs of its node.
     *
     * @param self the id of this node
     * @param snapshots its {@code raft/snapshot}
     * @param voters asks the voters for their status; blocks for half a second at most
     * @param stop makes the node stop serving, and exit
     */
    public record Replica(
            Scheduler scheduler,
            String self,
            Path snapshots,
            DiskHealth health,
            StorageSpace space,
            Scrubber scrubber,
            Supplier<List<MemberView>> voters,
            Consumer<Corruption> stop) {}

    private final Replica replica;
    private final Store store;
    private final TimerThread thread;
    private final int cores = Runtime.getRuntime().availableProcessors();
    private volatile @Nullable CheckRun run;

    public ReplicaCheck(Replica replica, Store store) {
        this.replica = replica;
        this.store = store;
        this.thread = replica.scheduler().timer("trivet-check");
    }

    /** Must be called before Raft applies entries that a leader sends. */
    public void start() {
        store.listen(this);
        thread.repeat(FIRST_SCRUB, replica.scrubber()::step);
    }

    public Check state() {
        CheckRun last = run;
        return last == null ? Check.NONE : last.state();
    }

    /** How long the last digest has taken, without its pauses. */
    public Duration cost() {
        CheckRun last = run;
        return Duration.ofNanos(last == null ? 0 : last.workNanos());
    }

    /** A run that replaces an operator's unfinished one scrubs too. It does not yield, or frequent requests could keep all from finishing. */
    @Override
    public void checked(long index, Command.Check check) {
        Check before = state();
        boolean isAwaited = before.scrubs() && before.isRunning();
        StorageSpace space = replica.space();
        CheckPace.Load load = new CheckPace.Load(
                () -> isAwaited ? 0 : store.reads() + store.revision(), space::storeBytes, space::isTight);
        CheckPace pace = new CheckPace(replica.scheduler()::nanoTime, load, cores);
        CheckRun next =
                new CheckRun(replica, index, check.scrubs() || isAwaited, store.beginDigest(), pace, before.verdict());
        run = next;
        schedule(next, Duration.ZERO);
    }

    private void schedule(CheckRun of, Duration pause) {
        thread.after(pause.toNanos(), () -> step(of));
    }

    /** A closed timer runs the step on the caller's thread. */
    private void step(CheckRun of) {
        Duration pause = of == run && !thread.executor().isShutdown() ? of.step() : null;
        if (pause == null) {
            of.close();
        } else {
            schedule(of, pause);
        }
    }

    /** Drops the last run, as its digest was of the store's previous content. */
    @Override
    public void replaced() {
        run = null;
    }

    @Override
    public boolean wantsChanges() {
        return false;
    }

    @Override
    public void changed(List<KeyChange> changes) {}

    @Override
    public void close() {
        run = null;
        thread.close();
    }
}
