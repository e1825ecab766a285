package io.trivet.server.raft.check;

import io.trivet.server.folder.Damage;
import io.trivet.server.folder.DamageNote;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.raft.peer.Loading;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a node's files again and again, so that damage is found while the other members have sound copies. A pass takes ten seconds, and
 * one more for each MiB after the first 32. It ends with the first damage. Used by one thread.
 */
public final class Scrubber {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

    private static final Duration SHORTEST_PASS = Duration.ofSeconds(10);
    private static final long QUICK_BYTES = 32 << 20;
    private static final long BYTES_PER_SECOND = 1 << 20;

    /** Files are read one after the other until they are worth such a pause. */
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);

    private final Supplier<ScrubPass> passes;
    private final DiskHealth health;
    private final DamageNote note;

    /** What was found in files before this start, and not repaired. The first pass finds that again at once, or it is gone. */
    private List<Damage> noted;

    private @Nullable ScrubPass pass;
    private volatile long finishedMillis;

    public Scrubber(DataFolder folder, Store store, RaftStorage storage) throws IOException {
        this.passes = () -> new ScrubPass(folder, store, storage.logFiles());
        this.health = storage.health();
        this.note = folder.damage();
        List<Damage> all = note.read().damages();
        this.noted = all.stream().allMatch(damage -> damage.kind().isOfFile()) ? all : List.of();
    }

    /** Returns how long until it has to be called again. */
    public Duration step() {
        if (health.damage() != null) {
            return SHORTEST_PASS;
        }
        ScrubPass current = pass == null ? passes.get() : pass;
        Loading before = current.progress();
        Duration pause = Duration.ZERO;
        while (pause.compareTo(SHORTEST_PAUSE) < 0 && step(current)) {
            pause = noted.isEmpty()
                    ? pause(current.progress().loadedBytes() - before.loadedBytes(), before.totalBytes())
                    : Duration.ZERO;
        }
        pass = current.isDone() ? null : current;
        return before.totalBytes() == 0 || (current.isDone() && current.hasGaps()) ? SHORTEST_PASS : pause;
    }

    /** The share of a pass's time that some of its bytes have. */
    static Duration pause(long bytes, long totalBytes) {
        double seconds = SHORTEST_PASS.toSeconds() + (double) Math.max(0, totalBytes - QUICK_BYTES) / BYTES_PER_SECOND;
        return Duration.ofMillis(Math.round(1000 * seconds * (double) bytes / (double) Math.max(1, totalBytes)));
    }

    /** A pass beside the one in the background, for {@link #step(ScrubPass)}. */
    ScrubPass begin() {
        return passes.get();
    }

    /** Reads the next file of a pass. Returns false when the pass has ended. */
    boolean step(ScrubPass of) {
        if (of.isDone() || health.damage() != null || Thread.currentThread().isInterrupted()) {
            return false;
        }
        Damage found = of.step();
        if (found != null) {
            health.damaged(found);
        } else if (of.isDone() && !of.hasGaps()) {
            finishedMillis = System.currentTimeMillis();
            forgetNoted();
        }
        return true;
    }

    private void forgetNoted() {
        try {
            if (!noted.isEmpty()) {
                note.delete(noted);
                noted = List.of();
                LOG.info("all files are sound, although one was damaged before this start");
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the note of damage that is gone: {}", e.toString());
            noted = List.of();
        }
    }

    /** When a pass last read all files and found no damage, by the wall clock; 0 before the first. Any thread. */
    public long finishedMillis() {
        return finishedMillis;
    }
}
