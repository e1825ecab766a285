package io.trivet.server;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.raft.election.Contact;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this node can serve: from its first confirmed read on, when it has a leader and all that was acknowledged before, until it is cut
 * off from the other members. While no member can have a leader, a node that has served does so, as clients find no better one. Has a thread of its own, as
 * connecting to the others may block it.
 */
final class ServingMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServingMonitor.class);
    private static final Duration INTERVAL = Duration.ofMillis(50);
    private static final long CUT_OFF_CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private final Scheduler scheduler;
    private final Supplier<@Nullable Duration> staleness;
    private final Supplier<CompletableFuture<Void>> read;
    private final Supplier<Contact> contact;
    private final Consumer<Boolean> serves;
    private final Duration patience;
    private final TimerThread thread;
    private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);
    private boolean isServing;
    private long checkedAt;

    /**
     * @param staleness the age of the last confirmed read; null before the first
     * @param read has a read confirmed
     * @param contact asked while no read is confirmed; may block
     * @param serves receives each change; false is assumed at first
     */
    ServingMonitor(
            Scheduler scheduler,
            NodeConfig.Raft timing,
            Supplier<@Nullable Duration> staleness,
            Supplier<CompletableFuture<Void>> read,
            Supplier<Contact> contact,
            Consumer<Boolean> serves) {
        this.scheduler = scheduler;
        this.staleness = staleness;
        this.read = read;
        this.contact = contact;
        this.serves = serves;
        // By then an election would have ended, and writes that wait for it are refused.
        this.patience = timing.electionTimeout().multipliedBy(2).plus(timing.freshnessProbeInterval());
        this.thread = scheduler.timer("trivet-serving");
        this.checkedAt = scheduler.nanoTime() - CUT_OFF_CHECK_NANOS;
    }

    void start() {
        thread.repeat(INTERVAL, this::check);
    }

    /** Called by one thread. Returns how long until it has to be called again. */
    Duration check() {
        Duration age = staleness.get();
        boolean isFresh = age != null && age.compareTo(patience) <= 0;
        boolean canServe = isFresh || (age != null && canServeWithoutLeader());
        if (canServe != isServing) {
            isServing = canServe;
            serves.accept(canServe);
            LOG.info(
                    canServe
                            ? "gRPC is served now"
                            : "gRPC is not served now: this node is cut off from the others, and answers only serializable reads");
        }
        if (!isServing && reading.isDone()) {
            reading = read.get();
        }
        Duration untilOld = age == null ? Duration.ZERO : patience.minus(age);
        return isServing && untilOld.compareTo(INTERVAL) > 0 ? untilOld : INTERVAL;
    }

    private boolean canServeWithoutLeader() {
        if (scheduler.nanoTime() - checkedAt < CUT_OFF_CHECK_NANOS) {
            return isServing;
        }
        Contact now = contact.get();
        checkedAt = scheduler.nanoTime();
        return switch (now) {
            case LEADER -> isServing;
            case CUT_OFF -> false;
            case NO_MAJORITY -> true;
        };
    }

    @Override
    public void close() {
        thread.close();
    }
}
