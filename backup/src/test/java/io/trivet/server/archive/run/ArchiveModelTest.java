package io.trivet.server.archive.run;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.run.ArchiveWorld.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three rules hold after each event:
 *
 * <ol>
 *   <li>An extract is right, or it fails. It has the data of a cluster's copy only if the operator asks for that.
 *   <li>If the archive cannot be restored, it stops being complete within minutes, and the archiver mends it.
 *   <li>What can be restored, is.
 * </ol>
 *
 * <p>{@code -Dtrivet.seed=N} repeats a draw, and {@code -Dtrivet.seeds=N} says how many the long test makes.
 */
class ArchiveModelTest {
    private static final int EVENTS = 25;

    @TempDir
    Path directory;

    @ParameterizedTest
    @Tag("gate:backup")
    @ValueSource(
            strings = {
                "MINUTES WRITE KILL REWRITE RESTART",
                "MINUTES CLONE CLONE_WRITES CLONE_RESTARTS WRITE MINUTES",
                "WRITE CLONE BOTH_WRITE",
                "COMPACT CLONE WRITE CLONE_WRITES MINUTES",
                "WRITE KILL CLONE CLONE_WRITES WRITE RESTART",
                "COMPACT CLONE WRITE CLONE_WRITES KILL CLONE CLONE_WRITES RESTART",
                "CLONE REWRITE ROLL_BACK CLONE_WRITES",
                "CLONE RESTART CLONE_RESTARTS WRITE CLONE",
                "RESTART CLONE MINUTES WRITE",
                "WRITE_AHEAD RESTART CUT_BASE MINUTES",
                "MINUTES EMPTY MINUTES",
                "MINUTES KILL CUT_BASE RESTART MINUTES",
                "MINUTES BASES_FAIL DAY",
                "BASES_FAIL RESTORE WRITE CLONE_RESTORED",
                "WRITE DAY WRITE KILL REFUSE_BASE",
                "WRITE SECOND_KEY DAY DAY WRITE DAY DAY",
                "WRITE WRITE_AHEAD WRITE WRITE"
            })
    void when_aKnownFaultHappens_then_theRulesHold(String events) throws Exception {
        play(events(events), new Random(1), "");
    }

    private static List<Event> events(String names) {
        return Stream.of(names.split(" ")).map(Event::valueOf).toList();
    }

    @Test
    @Tag("gate:backup")
    void when_eventsAreDrawn_then_theRulesHold() throws Exception {
        draw(Long.getLong("trivet.seed", 1));
    }

    static LongStream seeds() {
        long first = Long.getLong("trivet.seed", Long.getLong("trivet.commit.seed", 1));
        return LongStream.range(first, first + Long.getLong("trivet.seeds", 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("release:backup")
    void when_manySeedsAreDrawn_then_theRulesHold(long seed) throws Exception {
        draw(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("release:backup")
    void when_copiesComeAndGo_then_theRulesHold(long seed) throws Exception {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        List<Event> urn = events("WRITE WRITE ELECT COMPACT KILL RESTART RESTART ROLL_BACK SECOND_ARCHIVER SECOND_ENDS "
                + "CLONE CLONE CLONE_WRITES CLONE_WRITES CLONE_RESTARTS BOTH_WRITE");
        play(random.ints(EVENTS / 2, 0, urn.size()).mapToObj(urn::get).toList(), random, "-Dtrivet.seed=" + seed);
    }

    /** Each seed omits some kinds of events, so that the others meet more often. */
    private void draw(long seed) throws Exception {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        List<Event> urn = Stream.of(Event.values())
                .filter(event -> event.weight > 1 || random.nextBoolean())
                .flatMap(event -> Collections.nCopies(event.weight, event).stream())
                .toList();
        play(random.ints(EVENTS, 0, urn.size()).mapToObj(urn::get).toList(), random, "-Dtrivet.seed=" + seed);
    }

    private void play(List<Event> events, Random random, String seed) throws Exception {
        try (WorkDirectory work = WorkDirectory.create(directory)) {
            ArchiveWorld world = new ArchiveWorld(work, random);
            ArchiveRules rules = new ArchiveRules(world, work, random);
            List<Event> done = new ArrayList<>();
            Supplier<String> story =
                    () -> rules.violations.get(0) + "\n" + seed + " after " + done + "\n" + world.forks() + "\n"
                            + world.objects().stream()
                                    .map(name -> name + (world.harmed.contains(name.toString()) ? " harmed" : ""))
                                    .collect(Collectors.joining("\n"));
            world.run(Duration.ofSeconds(1));
            for (Event event : events) {
                if (event == Event.LOSE || event == Event.EMPTY) {
                    world.apply(event);
                } else {
                    rules.checkRetention(() -> world.apply(event));
                }
                done.add(event);
                rules.check();
                assertTrue(rules.violations.isEmpty(), story);
            }
            rules.checkNewest();
            rules.checkVerify();

            world.apply(Event.HEAL);
            world.production.pass(Duration.ofHours(1));
            world.run(ArchiveWorld.MINUTES);
            rules.require(
                    world.archivers.values().stream().allMatch(PlayedArchiver::isComplete),
                    "2: the archive is not mended");
            rules.check();
            if (world.archivers.containsKey("first")
                    && (events.size() == EVENTS || events.contains(Event.WRITE_AHEAD))) {
                Collections.nCopies(5, Event.DAY).forEach(day -> rules.checkRetention(() -> world.apply(day)));
                rules.checkExpired();
            }
            assertTrue(rules.violations.isEmpty(), story);
        }
    }
}
