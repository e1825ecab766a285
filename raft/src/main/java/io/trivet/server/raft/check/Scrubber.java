package io.trivet.server.raft.check;

import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.CorruptionNote;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.raft.peer.LoadingProgress;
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
 * Reads a node's files repeatedly, so that corruption is found while the other members have intact copies. A pass takes
 * ten seconds, and one more for each MiB after the first 32. It stops at the first corruption. Used by one thread.
 */
public final class Scrubber {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

    private static final Duration SHORTEST_PASS = Duration.ofSeconds(10);
    private static final long QUICK_BYTES = 32 << 20;
    private static final long BYTES_PER_SECOND = 1 << 20;

    /** Files are read back to back until they have earned a pause of this length. */
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);

    private final Supplier<ScrubPass> passes;
    private final DiskHealth health;
    private final CorruptionNote note;

    /**
     * The corruption that was found in files before this start, and not repaired. The first pass runs without pauses,
     * and either finds it again or shows that it is gone.
     */
    private List<Corruption> noted;

    private @Nullable ScrubPass pass;
    private volatile long finishedMillis;

    public Scrubber(DataDirectory directory, Store store, RaftStorage storage) throws IOException {
        this.passes = () -> new ScrubPass(directory, store, storage.logFiles());
        this.health = storage.health();
        this.note = directory.corruptionNote();
        List<Corruption> all = note.read().corruptions();
        this.noted = all.stream().allMatch(corruption -> corruption.kind().isOfFile()) ? all : List.of();
    }

    /** Reads the next files, and returns the delay until the next call. */
    public Duration step() {
        if (health.corruption() != null) {
            return SHORTEST_PASS;
        }
        ScrubPass current = pass == null ? passes.get() : pass;
        LoadingProgress before = current.progress();
        Duration pause = Duration.ZERO;
        while (pause.compareTo(SHORTEST_PAUSE) < 0 && step(current)) {
            pause = noted.isEmpty()
                    ? pause(current.progress().loadedBytes() - before.loadedBytes(), before.totalBytes())
                    : Duration.ZERO;
        }
        pass = current.isDone() ? null : current;
        return before.totalBytes() == 0 || (current.isDone() && current.hasGaps()) ? SHORTEST_PASS : pause;
    }

    /** The share of a pass's duration that corresponds to a number of bytes. */
    static Duration pause(long bytes, long totalBytes) {
        double seconds = SHORTEST_PASS.toSeconds() + (double) Math.max(0, totalBytes - QUICK_BYTES) / BYTES_PER_SECOND;
        return Duration.ofMillis(Math.round(1000 * seconds * (double) bytes / (double) Math.max(1, totalBytes)));
    }

    /** Begins a pass in addition to the background one, for {@link #step(ScrubPass)}. */
    ScrubPass begin() {
        return passes.get();
    }

    /** Reads the next file of a pass. Returns false when the pass is over. */
    boolean step(ScrubPass of) {
        if (of.isDone() || health.corruption() != null || Thread.currentThread().isInterrupted()) {
            return false;
        }
        Corruption found = of.step();
        if (found != null) {
            health.reportCorruption(found);
        } else if (of.isDone() && !of.hasGaps()) {
            finishedMillis = System.currentTimeMillis();
            clearNoted();
        }
        return true;
    }

    private void clearNoted() {
        try {
            if (!noted.isEmpty()) {
                note.delete(noted);
                noted = List.of();
                LOG.info("all files are intact, although one was corrupt before this start");
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the note of corruption that is gone: {}", e.toString());
            noted = List.of();
        }
    }

    /** When a pass last read all files and found no corruption, by the wall clock; 0 before the first. Thread-safe. */
    public long finishedMillis() {
        return finishedMillis;
    }
}
