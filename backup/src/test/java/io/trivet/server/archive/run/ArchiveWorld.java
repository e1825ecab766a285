package io.trivet.server.archive.run;

import io.trivet.server.archive.Fork;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.age.Recipients;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A cluster, perhaps a copy of it, their archivers and their bucket, and what can happen to them. It remembers the truth. */
final class ArchiveWorld {
    static final Duration KEEP = Duration.ofDays(2);
    static final Duration BASE_EVERY = Duration.ofDays(1);
    static final Duration MINUTES = Duration.ofMinutes(5);
    private static final Duration MONTH = Duration.ofDays(30);

    enum KeyPair {
        FIRST(
                "age1r5mjl6h07w3kpy657u8swprru795tu99cjg7gx5334y9xcmzy32q9d2j60",
                "AGE-SECRET-KEY-1X5VKSTV7ATYM6XYKH4KG9ESRELFJNLLMKYS8GT5QZ2AFVHN84D4ST6G9X4"),
        SECOND(
                "age1kjvfgtrd9m0n4vxz3pg9ldpk6qsxz4qmjv326tnwhtavd7stgc6syf2ydd",
                "AGE-SECRET-KEY-1A8TC3Z0FLX6KMWUJCL79LAZJC6XDCXL7WW67LFL2DPE46RF5D3XQS3KATG");

        final String recipient;
        final String secret;
        final String fingerprint;

        KeyPair(String recipient, String secret) {
            this.recipient = recipient;
            this.secret = secret;
            this.fingerprint = Recipients.of(List.of(recipient)).fingerprint();
        }

        static KeyPair of(PlayedArchiver archiver) {
            return archiver.policy.recipients().fingerprint().equals(FIRST.fingerprint) ? FIRST : SECOND;
        }

        boolean opens(ObjectName name) {
            return name.random().startsWith(fingerprint);
        }
    }

    /** With how often each is drawn. */
    enum Event {
        WRITE(4),
        MINUTES(4),
        DAY(4),
        ELECT(1),
        COMPACT(1),
        KILL(1),
        RESTART(2),
        ROLL_BACK(1),
        /** Replaces the last write, compacts the log, and writes on. */
        REWRITE(1),
        RESTORE(1),
        CLONE(1),
        CLONE_WRITES(1),
        BOTH_WRITE(1),
        CLONE_RESTORED(1),
        CLONE_RESTARTS(1),
        SECOND_ARCHIVER(1),
        SECOND_KEY(1),
        SECOND_ENDS(1),
        WRITE_AHEAD(1),
        WRITE_BEHIND(1),
        ARCHIVER_AHEAD(1),
        ALL_AHEAD(1),
        LOSE(1),
        CUT(1),
        CHANGE(1),
        REFUSE(1),
        CUT_BASE(1),
        REFUSE_BASE(1),
        EMPTY(1),
        BASES_FAIL(1),
        OUTAGE(1),
        HEAL(2);

        final int weight;

        Event(int weight) {
            this.weight = weight;
        }
    }

    /** The store after a write: all writes up to it, and when that one truly was. */
    record State(List<Stamp> writes, Instant time) {
        Stamp stamp() {
            return writes.get(writes.size() - 1);
        }

        boolean isMisdated() {
            return stamp().wallMillis() != time.toEpochMilli();
        }
    }

    final MemoryBucket bucket = new MemoryBucket();
    final PlayedCluster production;
    final Map<Stamp, State> states = new HashMap<>();
    final Map<String, PlayedArchiver> archivers = new TreeMap<>();
    final Set<String> harmed = new HashSet<>();
    boolean doBasesFail;

    /** The writes that only a copy of production's machines has made. */
    final Set<Stamp> drills = new HashSet<>();

    /** Whether the log was compacted after a drill that no archiver of production has seen. Then nothing tells it from a gap. */
    boolean isDrillHidden;

    private boolean isDrillUnseen;

    /** For how long the archivers have run since the last event that they need time to notice. */
    Duration calm = Duration.ZERO;

    private final Random random;
    private final WorkDirectory work;
    private PlayedCluster clone;
    private int incarnations;

    ArchiveWorld(WorkDirectory work, Random random) {
        this.work = work;
        this.random = random;
        this.production = new PlayedCluster(work.path());
        bucket.clock = production::realTime;
        bucket.refusesPut = name -> doBasesFail && name.matches(".*/" + production.incarnation + "-[0-9]+/base/.*");
        remember(production);
        start("first", production, KeyPair.FIRST);
    }

    /** Lets it happen, and then the archivers run until they have uploaded. */
    void apply(Event event) {
        if (event != Event.WRITE && event != Event.MINUTES) {
            calm = Duration.ZERO;
        }
        switch (event) {
            case WRITE -> IntStream.rangeClosed(0, random.nextInt(4)).forEach(any -> write(production));
            case MINUTES -> run(MINUTES);
            case DAY -> {
                production.pass(Duration.ofHours(18));
                write(production);
                write(production);
                run(Duration.ofSeconds(15));
                production.pass(Duration.ofHours(6));
                run(MINUTES);
            }
            case ELECT -> production.elect();
            case COMPACT -> production.compact();
            case KILL -> archivers.remove("first");
            case RESTART -> start("first", production, KeyPair.FIRST);
            case ROLL_BACK -> undo(1 + random.nextInt(3));
            case REWRITE -> {
                undo(1);
                write(production);
                production.compact();
                write(production);
            }
            case RESTORE -> production.incarnation = "r" + ++incarnations;
            case CLONE, CLONE_RESTORED -> {
                clone = new PlayedCluster(production);
                clone.incarnation = event == Event.CLONE ? production.incarnation : "c" + ++incarnations;
                start("clone", clone, KeyPair.FIRST);
            }
            case CLONE_WRITES -> write(clone == null ? production : clone);
            case BOTH_WRITE -> {
                for (int i = 0; i < 2; i++) {
                    write(clone == null ? production : clone);
                    write(production);
                }
            }
            case CLONE_RESTARTS -> {
                if (clone != null) {
                    start("clone", clone, KeyPair.FIRST);
                }
            }
            case SECOND_ARCHIVER -> start("second", production, KeyPair.FIRST);
            case SECOND_KEY -> start("second", production, KeyPair.SECOND);
            case SECOND_ENDS -> archivers.keySet().retainAll(Set.of("first"));
            case WRITE_AHEAD -> writeUnder(MONTH, Duration.ZERO);
            case WRITE_BEHIND -> writeUnder(MONTH.negated(), Duration.ZERO);
            case ARCHIVER_AHEAD -> writeUnder(Duration.ZERO, MONTH);
            case ALL_AHEAD -> writeUnder(MONTH, MONTH);
            case LOSE, CUT, CHANGE, REFUSE, CUT_BASE, REFUSE_BASE -> harm(event);
            case EMPTY -> bucket.objects.clear();
            case BASES_FAIL -> doBasesFail = true;
            case OUTAGE -> {
                bucket.isDown = true;
                write(production);
                run(MINUTES);
                write(production);
                bucket.isDown = false;
                calm = Duration.ZERO;
            }
            case HEAL -> doBasesFail = false;
        }
        run(Duration.ofSeconds(20));
        isDrillHidden |= isDrillUnseen && (event == Event.COMPACT || event == Event.REWRITE);
        isDrillUnseen &= !archivers.containsKey("first");
    }

    void run(Duration time) {
        PlayedArchiver.run(production, archivers.values(), time);
        calm = calm.plus(time);
    }

    private void start(String name, PlayedCluster cluster, KeyPair key) {
        ArchiverPolicy policy =
                new ArchiverPolicy(Recipients.of(List.of(key.recipient)), Duration.ofSeconds(10), BASE_EVERY, KEEP);
        archivers.put(name, new PlayedArchiver(cluster, bucket, work, policy));
    }

    private void write(PlayedCluster cluster) {
        cluster.put("value");
        remember(cluster);
        if (!cluster.equals(production) && !cluster.incarnation.startsWith("c")) {
            drills.add(current(cluster).stamp());
            isDrillUnseen = true;
        }
    }

    private void remember(PlayedCluster cluster) {
        State state = new State(cluster.entries.stream().map(Stamp::of).toList(), cluster.realTime());
        states.put(state.stamp(), state);
    }

    State current(PlayedCluster cluster) {
        return states.get(Stamp.of(cluster.entries.get(cluster.entries.size() - 1)));
    }

    /** The clocks stay wrong for an hour, so that retention meets them. */
    private void writeUnder(Duration nodes, Duration archiver) {
        production.nodeSkew = nodes;
        production.skew = archiver;
        write(production);
        run(Duration.ofSeconds(15));
        production.pass(Duration.ofHours(1));
        run(Duration.ofSeconds(15));
        production.nodeSkew = Duration.ZERO;
        production.skew = Duration.ZERO;
    }

    private void undo(int writes) {
        production.rollBack(production
                .entries
                .get(Math.max(0, production.entries.size() - 1 - writes))
                .index());
    }

    /** Hits the newest base, or one of the newest objects. A refusal comes with a new version, as after chmod or a move to Glacier, unless it is of a base. */
    private void harm(Event event) {
        boolean isBase = event == Event.CUT_BASE || event == Event.REFUSE_BASE;
        List<String> names = objects().stream()
                .filter(name -> !isBase || name.isBase())
                .map(ObjectName::toString)
                .toList();
        if (names.isEmpty()) {
            return;
        }
        String name = names.get(Math.max(0, names.size() - 1 - (isBase ? 0 : random.nextInt(4))));
        byte[] content = bucket.objects.get(name);
        harmed.add(name);
        switch (event) {
            case LOSE -> bucket.objects.remove(name);
            case CUT, CUT_BASE -> bucket.objects.put(name, Arrays.copyOf(content, content.length / 2));
            case CHANGE -> content[content.length - 1]++;
            default -> bucket.unreadable.add(name);
        }
        if (event == Event.CHANGE || event == Event.REFUSE) {
            bucket.modified.compute(name, (same, time) -> time.plusNanos(1));
        }
    }

    List<Fork> forks() {
        return bucket.objects.keySet().stream()
                .map(Fork::parse)
                .filter(Objects::nonNull)
                .toList();
    }

    /** In the order of their uploads. */
    List<ObjectName> objects() {
        return bucket.objects.keySet().stream()
                .sorted(Comparator.comparing(bucket.modified::get))
                .map(ObjectName::parse)
                .filter(Objects::nonNull)
                .toList();
    }
}
