package io.trivet.server.archive.run;

import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.Fork;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.Timeline;
import io.trivet.server.archive.TimelineId;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.age.Identities;
import io.trivet.server.archive.replay.Archive;
import io.trivet.server.archive.replay.Extraction;
import io.trivet.server.archive.replay.ExtractionGoal;
import io.trivet.server.archive.replay.ReplaySession;
import io.trivet.server.archive.replay.TimelineChoice;
import io.trivet.server.archive.replay.Verifier;
import io.trivet.server.archive.run.ArchiveWorld.KeyPair;
import io.trivet.server.archive.run.ArchiveWorld.State;
import io.trivet.server.backup.Progress;
import io.trivet.server.backup.Target;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares what the commands and the archivers say with the truth of an {@link ArchiveWorld}. Each violation begins with its rule. */
final class ArchiveRules {
    private static final Pattern NEAREST = Pattern.compile("--(at|revision) ([0-9][0-9TZ:.-]*)");

    /** An archiver lists its timeline every 10 seconds, and reports every 2. */
    private static final Duration FORK_DELAY = Duration.ofSeconds(12);

    /** @param state null if it was refused */
    private record Outcome(State state, String refusal) {}

    final List<String> violations = new ArrayList<>();
    private final Set<String> checked = new HashSet<>();
    private final Map<PlayedArchiver, TimelineId> lastShown = new HashMap<>();
    private final ArchiveWorld world;
    private final WorkDirectory work;
    private final Random random;

    ArchiveRules(ArchiveWorld world, WorkDirectory work, Random random) {
        this.world = world;
        this.work = work;
        this.random = random;
    }

    void require(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }

    /** Checks each archiver, and two points of a timeline that was written lately. */
    void check() throws Exception {
        for (PlayedArchiver archiver : world.archivers.values()) {
            if (archiver.isComplete() && world.calm.compareTo(ArchiveWorld.MINUTES) >= 0 && !hasUnseenFork(archiver)) {
                checkComplete(archiver);
            }
        }
        checkDrills();
        checkForks();
        List<ObjectName> all = world.objects();
        if (!all.isEmpty()) {
            ObjectName name = all.get(Math.max(0, all.size() - 1 - random.nextInt(6)));
            checkRevision(name);
            checkTime(name);
        }
    }

    /** Whether a fork of the archiver's timeline is too recent to show in its report. */
    private boolean hasUnseenFork(PlayedArchiver archiver) {
        Instant seen = world.production.realTime().minus(FORK_DELAY);
        return world.forks().stream()
                .filter(fork -> fork.timeline().equals(archiver.timeline))
                .map(fork -> world.bucket.modified.get(fork.toString()))
                .min(Comparator.naturalOrder())
                .filter(seen::isBefore)
                .isPresent();
    }

    /** Once production's archiver has run, a copy's writes come only from a timeline that the operator names, and not from production's. */
    private void checkDrills() throws Exception {
        PlayedArchiver archiver = world.archivers.get("first");
        if (archiver == null || archiver.timeline == null || world.isDrillHidden) {
            return;
        }
        TimelineId before = Objects.requireNonNullElse(lastShown.put(archiver, archiver.timeline), archiver.timeline);
        for (ObjectName name : world.objects()) {
            if (world.drills.contains(name.end().stamp())
                    && name.timeline().incarnation().equals(world.production.incarnation)
                    && checked.add(name + " " + archiver.timeline)) {
                Set<TimelineChoice> choices = new LinkedHashSet<>(List.of(choice(archiver.timeline), choice(before)));
                if (objects(archiver.timeline).findAny().isPresent()) {
                    choices.add(TimelineChoice.NONE);
                }
                world.forks().stream()
                        .filter(fork -> fork.successor().equals(archiver.timeline))
                        .forEach(fork -> choices.add(choice(fork.timeline())));
                for (TimelineChoice choice : choices) {
                    for (ExtractionGoal goal : List.of(
                            new ExtractionGoal.Latest(),
                            new ExtractionGoal.Revision(name.end().revision()),
                            new ExtractionGoal.At(name.end().time()))) {
                        State state = extract(choice, key(name), goal).state();
                        require(
                                state == null || !world.drills.contains(state.stamp()),
                                "1: " + goal + " has a copy's data with " + choice);
                    }
                }
            }
        }
    }

    /** After a fork, each cluster's last writes in the old timeline are restorable under its new one, if its own objects lead there. */
    private void checkForks() throws Exception {
        for (Fork fork : world.forks()) {
            for (PlayedArchiver archiver : world.archivers.values()) {
                if (fork.successor().equals(archiver.timeline)
                        && checked.add(fork.toString())
                        && !world.isDrillHidden) {
                    KeyPair key = KeyPair.of(archiver);
                    List<Stamp> writes = world.current(archiver.cluster).writes();
                    Set<Stamp> own = restorable(
                            fork.timeline(),
                            key,
                            name -> writes.contains(name.end().stamp()));
                    for (Stamp write : writes.subList(Math.max(0, writes.size() - 3), writes.size())) {
                        if (own.contains(write)) {
                            Outcome outcome = extract(
                                    choice(fork.successor()),
                                    key,
                                    new ExtractionGoal.Revision(writes.indexOf(write) + 1L));
                            require(
                                    world.states.get(write).equals(outcome.state()),
                                    "3: " + fork + " loses " + write + ": " + outcome);
                        }
                    }
                }
            }
        }
    }

    private static TimelineChoice choice(TimelineId timeline) {
        return new TimelineChoice(timeline.toString(), false);
    }

    void checkNewest() throws Exception {
        List<ObjectName> all = world.objects();
        for (ObjectName name : all.subList(Math.max(0, all.size() - 2), all.size())) {
            checkRevision(name);
            checkTime(name);
        }
    }

    private void checkComplete(PlayedArchiver archiver) throws Exception {
        KeyPair key = KeyPair.of(archiver);
        State current = world.current(archiver.cluster);
        Instant due = world.production.realTime().minus(ArchiveWorld.BASE_EVERY).minus(ArchiveWorld.MINUTES);
        require(
                world.objects().stream()
                        .anyMatch(name -> name.isBase()
                                && key.opens(name)
                                && (name.end().stamp().equals(current.stamp())
                                        || uploaded(name).isAfter(due))),
                "2: complete without a recent base");
        Outcome latest = extract(choice(archiver.timeline), key, new ExtractionGoal.Latest());
        require(current.equals(latest.state()), "2: complete, but --latest gives " + latest);
    }

    private void checkRevision(ObjectName name) throws Exception {
        List<Stamp> writes = state(name).writes();
        int revision = Math.max(1, writes.size() - random.nextInt(3) / 2);
        Outcome outcome = extract(name.timeline(), key(name), new ExtractionGoal.Revision(revision));
        if (outcome.state() == null) {
            require(
                    !isOneHistory(name.timeline())
                            || !restorable(name.timeline(), key(name)).contains(writes.get(revision - 1)),
                    "3: a restorable revision is refused: " + outcome.refusal());
            checkNearest(name, outcome.refusal(), true);
        }
    }

    /** Asks for the time of the upload, or one shortly before. */
    private void checkTime(ObjectName name) throws Exception {
        boolean isPlain = !name.isBase() && name.end().time().equals(uploaded(name)) && hasRightClocksAround(name);
        Instant time = isPlain ? uploaded(name) : uploaded(name).minusSeconds(random.nextInt(30));
        Outcome outcome = extract(name.timeline(), key(name), new ExtractionGoal.At(time));
        if (outcome.state() == null) {
            require(
                    !isPlain
                            || !isOneHistory(name.timeline())
                            || !isIntact(name)
                            || !restorable(
                                            name.timeline(),
                                            key(name),
                                            other -> !uploaded(other).isAfter(time))
                                    .contains(name.end().stamp()),
                    "3: a restorable time is refused: " + outcome.refusal());
            checkNearest(name, outcome.refusal(), true);
        } else if (isOneHistory(name.timeline())) {
            State state = outcome.state();
            // A clock that is behind shows only against an earlier object.
            boolean isEvident = !state.isMisdated()
                    || objects(name.timeline())
                            .anyMatch(other -> !state(other).isMisdated()
                                    && uploaded(other).isBefore(time)
                                    && other.end().time().plusSeconds(60).isAfter(uploaded(other)));
            require(!isEvident || !state.time().isAfter(time), "1: --at has a later write: " + time + " " + state);
            require(
                    restorable(name.timeline(), key(name)).stream()
                            .noneMatch(later -> later.index() > state.stamp().index()
                                    && !world.states.get(later).time().isAfter(time)),
                    "1: --at lacks a write: " + time + " " + state);
        }
    }

    /** From its last write up to the next segment that was uploaded at once. */
    private boolean hasRightClocksAround(ObjectName name) {
        long first = name.end().index();
        long last = objects(name.timeline())
                .filter(next -> next.end().index() > first && next.end().time().equals(uploaded(next)))
                .mapToLong(next -> next.end().index())
                .min()
                .orElse(Long.MAX_VALUE);
        return world.states.values().stream()
                .noneMatch(state -> state.isMisdated()
                        && state.stamp().index() >= first
                        && state.stamp().index() <= last);
    }

    /** @param mayTrustNames a refusal that has read no object may name a point whose objects turn out to be unusable */
    private void checkNearest(ObjectName name, String refusal, boolean mayTrustNames) throws Exception {
        List<MatchResult> points = NEAREST.matcher(refusal).results().toList();
        require(
                !points.isEmpty() || restorable(name.timeline(), key(name)).isEmpty(),
                "3: no point is named: " + refusal);
        for (MatchResult point : points) {
            ExtractionGoal goal = point.group(1).equals("at")
                    ? new ExtractionGoal.At(Instant.parse(point.group(2)))
                    : new ExtractionGoal.Revision(Long.parseLong(point.group(2)));
            Outcome outcome = extract(name.timeline(), key(name), goal);
            if (outcome.state() == null
                    && mayTrustNames
                    && !refusal.contains(".age")
                    && outcome.refusal().contains(".age")) {
                checkNearest(name, outcome.refusal(), false);
            } else {
                require(outcome.state() != null, "3: a named point fails: " + refusal + "\n" + outcome.refusal());
            }
        }
    }

    void checkVerify() throws IOException {
        List<Timeline> timelines = world.bucket.timelines("");
        boolean areEndsRestorable = !timelines.isEmpty()
                && timelines.stream()
                        .allMatch(timeline -> restorable(timeline.id(), null).stream()
                                .anyMatch(
                                        stamp -> stamp.index() == timeline.end().index()));
        List<String> lines = new ArrayList<>();
        try {
            new Verifier(session(KeyPair.values()), lines::add).run(null);
            require(areEndsRestorable, "2: verify passes: " + lines);
        } catch (ArchiveException e) {
            require(
                    !areEndsRestorable
                            || !world.objects().stream()
                                    .allMatch(name -> isIntact(name) && isOneHistory(name.timeline())),
                    "3: verify fails: " + lines + e.getMessage());
        }
    }

    /** Lets something happen in which only retention deletes. That goes by names, so here each object counts as intact. */
    void checkRetention(Runnable event) {
        List<ObjectName> before = world.objects();
        event.run();
        List<ObjectName> after = world.objects();
        Instant window = world.production.realTime().minus(ArchiveWorld.KEEP);
        for (ObjectName deleted : before) {
            if (!after.contains(deleted) && isOneHistory(deleted.timeline())) {
                Predicate<ObjectName> isAlike = name -> name.timeline().equals(deleted.timeline())
                        && key(deleted).opens(name);
                Set<Stamp> lost = reach(before.stream().filter(isAlike));
                lost.removeAll(reach(after.stream().filter(isAlike)));
                require(
                        lost.stream()
                                .noneMatch(
                                        stamp -> world.states.get(stamp).time().isAfter(window)),
                        "3: retention has deleted what a key needs: " + deleted);
            }
        }
    }

    /** After days without a fault. */
    void checkExpired() {
        Stamp current = world.current(world.production).stamp();
        Instant limit = world.production
                .realTime()
                .minus(ArchiveWorld.KEEP)
                .minus(ArchiveWorld.BASE_EVERY.multipliedBy(2))
                .minus(Duration.ofHours(12));
        for (ObjectName name : world.objects()) {
            require(
                    uploaded(name).isAfter(limit)
                            || !restorable(name.timeline(), null).contains(current),
                    "3: retention has kept " + name);
        }
    }

    private Instant uploaded(ObjectName name) {
        return world.bucket.modified.get(name.toString());
    }

    private State state(ObjectName name) {
        return world.states.get(name.end().stamp());
    }

    private static KeyPair key(ObjectName name) {
        return KeyPair.FIRST.opens(name) ? KeyPair.FIRST : KeyPair.SECOND;
    }

    private boolean isIntact(ObjectName name) {
        return !world.harmed.contains(name.toString());
    }

    private Stream<ObjectName> objects(TimelineId timeline) {
        return world.objects().stream().filter(name -> name.timeline().equals(timeline));
    }

    private boolean isOneHistory(TimelineId timeline) {
        List<Stamp> longest = objects(timeline)
                .map(name -> state(name).writes())
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
        return objects(timeline).allMatch(name -> longest.contains(name.end().stamp()));
    }

    /** @param key null for both */
    private Set<Stamp> restorable(TimelineId timeline, KeyPair key) {
        return restorable(timeline, key, name -> true);
    }

    private Set<Stamp> restorable(TimelineId timeline, KeyPair key, Predicate<ObjectName> counts) {
        return reach(objects(timeline)
                .filter(name -> isIntact(name) && (key == null || key.opens(name)))
                .filter(counts));
    }

    /** The writes to which these objects truly lead. */
    private Set<Stamp> reach(Stream<ObjectName> objects) {
        Set<Stamp> reached = new HashSet<>();
        for (ObjectName name : objects.sorted(Comparator.comparingLong(
                        one -> one.isBase() ? -1 : one.end().index()))
                .toList()) {
            state(name).writes().stream()
                    .dropWhile(write -> write.index() < name.after() || !(name.isBase() || reached.contains(write)))
                    .forEach(reached::add);
        }
        return reached;
    }

    private ReplaySession session(KeyPair... keys) throws IOException {
        Path file = Files.write(
                work.path().resolve("keys"),
                Stream.of(keys).map(key -> key.secret).toList());
        return new ReplaySession(
                new Archive(world.bucket, Identities.read(List.of(file), System.in)),
                work,
                Progress.NONE,
                note -> {},
                world.production::realTime);
    }

    /** Reads the whole timeline, also past a fork. */
    private Outcome extract(TimelineId timeline, KeyPair key, ExtractionGoal goal) throws Exception {
        return extract(new TimelineChoice(timeline.toString(), true), key, goal);
    }

    /** Requires each extract to be a store that a cluster has had. */
    private Outcome extract(TimelineChoice choice, KeyPair key, ExtractionGoal goal) throws Exception {
        Path file = work.path().resolve("extract");
        Path directory = work.newFile();
        try {
            new Extraction(session(key), goal, unverified(file), "test").run(choice);
        } catch (ArchiveException e) {
            return new Outcome(null, e.getMessage());
        }
        BackupFile.extract(file, directory, bytes -> {});
        try (Store store = Store.open(directory, "shop", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            State state = world.states.get(Stamp.of(store));
            require(
                    store.revision() == state.writes().size()
                            && state.writes().stream()
                                    .skip(1)
                                    .allMatch(write -> store.read(PlayedCluster.key(write.wallMillis()))
                                                    .record()
                                            != null),
                    "1: no cluster had the extract of " + goal);
            require(
                    !(goal instanceof ExtractionGoal.Revision wanted) || wanted.revision() == store.revision(),
                    "1: the extract is not of " + goal);
            return new Outcome(state, "");
        } finally {
            Disk.deleteTree(directory);
        }
    }

    private static Target unverified(Path file) {
        return (source, progress) -> {
            try (OutputStream out = Files.newOutputStream(file)) {
                source.writeTo(out);
                return null;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }
}
