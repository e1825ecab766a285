package io.trivet.bench.load.large;

import io.netty.channel.EventLoop;
import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Measured;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Kind;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.generator.Work.Task;
import io.trivet.bench.load.measure.Meter;
import io.trivet.torture.cluster.ProcessFigures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The objects of one run on one system, and the calls of each phase. Used by one thread. */
final class LargeStore {

    /**
     * The updates are fewer than the revisions that Trivet retains by default, so that the earlier pages stay readable.
     */
    private static final int MAX_UPDATES = 50_000;

    static final int PAGE = 500;
    private static final int READ_BACK = 1_000;

    private final Contender<GrpcTarget> contender;
    private final Plan plan;
    private final Ledger ledger;

    /** The seed is the same for each system, so that they get the same calls. */
    private final Random random = new Random(1);

    private final List<Integer> creations;
    private final List<Integer> updates;
    private final Map<Phase, Integer> turnsTaken = new EnumMap<>(Phase.class);
    private Ledger beforeUpdates;
    private long revisionBeforeUpdates;
    private long revisionBeforeTurn;

    /**
     * What a turn has measured.
     *
     * @param sentBytes of the keys and values that were written
     * @param diskBytes that a node wrote to its disk meanwhile, on average
     */
    record Turn(Measured measured, long sentBytes, long diskBytes) {}

    /**
     * The size of a run.
     *
     * @param batch how many objects one call creates
     * @param updateEvery one in this number of objects is updated
     * @param churn how many updates the last phase makes
     * @param rounds into how many turns each phase is divided
     * @param length of a turn that reads
     */
    record Plan(int objects, int valueBytes, int batch, int updateEvery, int churn, int rounds, Duration length) {}

    /** @throws IllegalStateException if the system has objects already */
    LargeStore(Contender<GrpcTarget> contender, Plan plan) {
        this.contender = contender;
        this.plan = plan;
        this.ledger = new Ledger(new Keyspace(Pods.PREFIX, plan.objects(), plan.valueBytes()));
        this.beforeUpdates = ledger;
        this.creations = shuffled(plan.objects(), 1);
        this.updates = shuffled(Math.min(plan.objects() / plan.updateEvery(), MAX_UPDATES), plan.updateEvery());
        if (!pods().isEmpty()) {
            throw new IllegalStateException(
                    contender.name() + " has keys under " + Pods.START.toStringUtf8() + " already");
        }
    }

    private List<Integer> shuffled(int count, int step) {
        List<Integer> numbers =
                IntStream.range(0, count).mapToObj(i -> i * step).collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(numbers, random);
        return numbers;
    }

    Pods pods() {
        return new Pods(contender.target().channels().channel(contender.loop(), 0));
    }

    /** Takes the next turn of a phase. */
    Turn turn(Phase phase) {
        int round = turnsTaken.merge(phase, 1, Integer::sum) - 1;
        if (phase == Phase.UPDATE && round == 0) {
            beforeUpdates = ledger.snapshot();
            revisionBeforeUpdates = newestRevision();
            revisionBeforeTurn = revisionBeforeUpdates;
        } else if (phase == Phase.CHURN) {
            pods().compact(revisionBeforeTurn);
            revisionBeforeTurn = newestRevision();
        }
        List<Integer> written = written(phase, round);
        long before = diskBytes();
        Measured measured = run(contender.target(), phase, work(phase, written));
        long sent = (long) written.size() * (ledger.keyspace().key(0).length + plan.valueBytes());
        return new Turn(measured, sent, diskBytes() - before);
    }

    /** Checks that a restored copy has the number of objects, and the last version of random ones. */
    void verify(GrpcTarget copy) {
        run(copy, Phase.COUNT, work(Phase.COUNT, List.of()).limit(1));
        run(copy, Phase.GET, Work.random(Mix.GET, plan.objects(), 1).limit(READ_BACK));
    }

    private Measured run(GrpcTarget target, Phase phase, Work work) {
        boolean isPast = phase == Phase.PAST_PAGE;
        Ledger expected = isPast ? beforeUpdates : ledger;
        EventLoop loop = contender.loop();
        AtomicLong failures = new AtomicLong();
        PodConnection.Context context = new PodConnection.Context(
                loop, target.channels().all(loop), expected, isPast ? revisionBeforeUpdates : 0, failures);
        Connector connector = (same, client) -> new PodConnection(context, client);
        try (Generator generator = new Generator(loop, connector, phase.clients(), expected, true);
                Meter meter = new Meter(target)) {
            LoadResult load = generator.runOrFail(work, Schedule.closedLoop(), Generator.UNLIMITED);
            if (!expected.violations().isEmpty()) {
                throw new IllegalStateException("a response was wrong");
            }
            return new Measured(load.withErrors(Map.of("retried", failures.get())), meter.read());
        } finally {
            expected.violations().forEach(violation -> contender.violation(phase + ": " + violation));
        }
    }

    /** Returns the objects that a turn writes, in order. */
    private List<Integer> written(Phase phase, int round) {
        return switch (phase) {
            case CREATE -> share(creations, round);
            case UPDATE -> share(updates, round);
            case CHURN ->
                random.ints(Math.max(1, plan.churn() / plan.rounds()), 0, plan.objects())
                        .boxed()
                        .toList();
            case GET, PAGE, COUNT, PAST_PAGE -> List.of();
        };
    }

    private List<Integer> share(List<Integer> all, int round) {
        int size = all.size() / plan.rounds();
        return all.subList(size * round, round == plan.rounds() - 1 ? all.size() : size * (round + 1));
    }

    private Work work(Phase phase, List<Integer> written) {
        return switch (phase) {
            case CREATE -> writes(written, plan.batch());
            case UPDATE, CHURN -> writes(written, 1);
            case GET -> reads(Work.random(Mix.GET, plan.objects(), random.nextLong()));
            case PAGE -> reads(pages(plan.objects()));
            case COUNT -> reads(() -> new Task(Kind.COUNT, 0));
            case PAST_PAGE -> reads(pages(plan.updateEvery() * updates.size()));
        };
    }

    /** Writes the objects in batches. An object that is being written is replaced by the next one, so that no write has a conflict. */
    private Work writes(List<Integer> objects, int batch) {
        Iterator<Integer> rest = objects.iterator();
        return () -> {
            IntStream.Builder keys = IntStream.builder();
            for (int i = 0; i < batch && rest.hasNext(); i++) {
                keys.add(ledger.nextIdle(rest.next()));
            }
            int[] some = keys.build().toArray();
            return some.length == 0 ? null : new Task(Kind.TXN, some);
        };
    }

    /** Reads pages that begin at one of the first objects. */
    private Work pages(int starts) {
        return () -> {
            int first = ThreadLocalRandom.current().nextInt(starts);
            return new Task(Kind.LIST, Work.range(first, Math.min(PAGE, plan.objects() - first)));
        };
    }

    /** Limits reads to the length of a turn. The last ones count in full, since one may take longer than the turn. */
    private Work reads(Work endless) {
        long end = System.nanoTime() + plan.length().toNanos();
        return () -> System.nanoTime() - end < 0 ? endless.next() : null;
    }

    private long newestRevision() {
        return IntStream.range(0, plan.objects())
                .mapToLong(ledger::revision)
                .max()
                .orElseThrow();
    }

    private long diskBytes() {
        return (long) contender.target().processes().values().stream()
                .mapToLong(ProcessFigures::writtenBytes)
                .average()
                .orElse(0);
    }
}
