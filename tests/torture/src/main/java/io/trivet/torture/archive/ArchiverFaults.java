package io.trivet.torture.archive;

import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Kills the archiver and breaks its target, in turns. These faults are no part of the plan, so a seed has the same
 * faults of nodes with and without them. One thread injects them, and any thread may count them.
 */
final class ArchiverFaults {
    private static final int PAUSE_STEP_MILLIS = 3_000;
    private static final int MAX_PAUSE_STEPS = 10;
    private static final int LONGEST_FAULT_MILLIS = 2_000;

    private final Archive archive;
    private final Archiver archiver;
    private final Random random;
    private final AtomicInteger kills = new AtomicInteger();
    private final AtomicInteger outages = new AtomicInteger();

    ArchiverFaults(Archive archive, Archiver archiver, Random random) {
        this.archive = archive;
        this.archiver = archiver;
        this.random = random;
    }

    /**
     * Returns with the archiver running and its target intact. Before each fault the archiver stores something, however slowly it starts.
     *
     * @throws IllegalStateException when the archiver exits by itself
     */
    void run(BooleanSupplier isOver) {
        while (true) {
            long before = objects();
            await(() -> objects() > before || isOver.getAsBoolean());
            long due = System.nanoTime() + nextPause().toNanos();
            await(() -> System.nanoTime() - due >= 0 || isOver.getAsBoolean());
            if (isOver.getAsBoolean()) {
                return;
            } else if (kills.get() < outages.get()) {
                kill();
            } else {
                breakTarget(isOver);
            }
        }
    }

    /** The pauses grow, so that a long run leaves the processors to the nodes. */
    private Duration nextPause() {
        int steps = Math.min(MAX_PAUSE_STEPS, 1 + kills.get() + outages.get());
        return Duration.ofMillis(random.nextInt(steps * PAUSE_STEP_MILLIS));
    }

    private void kill() {
        archiver.requireAlive();
        archiver.kill9();
        hold();
        archiver.restart();
        kills.incrementAndGet();
    }

    /** Breaks the target for a while. The outage counts only once the archiver has named the target in its log. */
    private void breakTarget(BooleanSupplier isOver) {
        long before = complaints();
        archive.setBroken(true);
        try {
            await(() -> complaints() > before || isOver.getAsBoolean());
            hold();
        } finally {
            archive.setBroken(false);
        }
        outages.addAndGet(complaints() > before ? 1 : 0);
    }

    private long complaints() {
        return archiver.logLines().stream()
                .filter(line -> line.contains("cannot") && line.contains(archive.url()))
                .count();
    }

    private long objects() {
        return archive.stored().size();
    }

    /** Waits without a timeout, as the nodes' faults may stop all writes for minutes. */
    private void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            archiver.requireAlive();
            Poll.pause(Duration.ofMillis(250));
        }
    }

    private void hold() {
        Poll.pause(Duration.ofMillis(random.nextInt(LONGEST_FAULT_MILLIS)));
    }

    /** Whether both kinds of fault have been injected. An outage always precedes the first kill. */
    boolean haveStruck() {
        return kills.get() > 0;
    }

    @Override
    public String toString() {
        return kills + " kills of the archiver, " + outages + " outages of its target";
    }
}
