package io.trivet.bench.load.archive;

import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Measured;
import io.trivet.testing.Poll;
import io.trivet.torture.archive.Archive;
import io.trivet.torture.archive.Archiver;
import io.trivet.torture.cluster.ProcessFigures;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The archiver of a cluster. Closing it leaves the nodes running. Used by one thread. */
final class ArchivedCluster implements AutoCloseable {
    private static final Duration CATCH_UP = Duration.ofMinutes(30);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

    /**
     * A period of load, and the idle time after it until the archive had all its writes.
     *
     * @param archiverCpu the archiver's CPU time during both
     */
    record Turn(Measured sets, Duration rest, Duration archiverCpu, Duration worstDelay) {}

    private final TrivetCluster cluster;
    private final Archive archive;
    private final Archiver archiver;

    /** Starts the archiver, which is frozen whenever the nodes are. */
    ArchivedCluster(Contender<TrivetCluster> contender, Archive archive, Duration interval) {
        this.cluster = contender.target();
        this.archive = archive;
        List<String> options = new ArrayList<>(List.of("--interval", interval.toSeconds() + "s"));
        for (URI node : cluster.endpoints()) {
            options.addAll(List.of("--endpoint", node.toString()));
        }
        this.archiver = new Archiver(archive, options, Map.of());
        contender.attach(archiver.pid());
    }

    boolean hasBase() {
        return objects().stream().anyMatch(Stored::isBase);
    }

    List<Stored> objects() {
        archiver.requireAlive();
        return archive.stored().stream().map(Stored::of).toList();
    }

    /** Runs a load, and waits until it is archived. The archive must have all earlier writes. */
    Turn turn(Supplier<Measured> load) {
        Duration cpu = figures().cpu();
        Instant start = Instant.now();
        Measured sets = load.get();
        Duration rest = catchUp();
        return new Turn(sets, rest, figures().cpu().minus(cpu), Stored.worstDelay(objects(), start));
    }

    /** Waits until the archive has the last write, and returns how long that took. */
    Duration catchUp() {
        long start = System.nanoTime();
        long revision = cluster.revision();
        await(
                "the archive has revision " + revision,
                () -> objects().stream().anyMatch(object -> object.isExact() && object.revision() >= revision));
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /** Waits for the base after a gap, if the archive ends with one. */
    void awaitRestorable() {
        await("the archive's end can be restored", () -> {
            archiver.requireAlive();
            Archive.Timeline timeline = archive.list().get(0);
            return timeline.gaps().size() < timeline.ranges().size();
        });
    }

    private static void await(String what, Poll.Check<RuntimeException> done) {
        Poll.until(what, CATCH_UP, () -> {
            Poll.pause(LOOK_AGAIN);
            return done.holds();
        });
    }

    ProcessFigures figures() {
        archiver.requireAlive();
        return ProcessFigures.of(archiver.pid());
    }

    @Override
    public void close() {
        archiver.close();
    }
}
