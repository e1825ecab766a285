package io.trivet.bench.load.large;

import io.netty.channel.EventLoop;
import io.trivet.bench.load.measure.Meter;
import io.trivet.bench.load.measure.Usage;
import io.trivet.bench.load.system.GrpcTarget;
import io.trivet.torture.cluster.ProcessFigures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The objects of one run on one system, and the calls of each phase. One thread. */
final class LargeStore implements AutoCloseable {
    /** Fewer than the revisions that Trivet keeps by default, so that the earlier pages stay readable. */
    private static final int MOST_UPDATES = 50_000;

    private static final int MOST_CLIENTS = 64;

    private final GrpcTarget target;
    private final Plan plan;
    private final EventLoop loop;
    private final Pods pods;
    private final List<PodClient> clients = new ArrayList<>();

    /** The same for each system, so that they get the same writes. */
    private final Random random = new Random(1);

    private final List<Integer> creations;
    private final List<Integer> updates;
    private long revisionBeforeUpdates;
    private long revisionBeforeTurn;

    /**
     * A turn, and what it has cost one node on average.
     *
     * @param sentBytes of the keys and values that were written
     * @param diskBytes that a node wrote to its disk meanwhile
     * @param usage of all processes
     */
    record Figures(Turn.Result calls, long sentBytes, long diskBytes, Usage usage) {}

    /**
     * How much is done.
     *
     * @param batch how many objects one call creates
     * @param updateEvery of how many objects one is updated
     * @param churn how many updates the last phase makes
     * @param rounds into how many turns each phase is divided
     * @param length of a turn that reads
     */
    record Plan(int objects, int valueBytes, int batch, int updateEvery, int churn, int rounds, Duration length) {}

    /** Takes a system whose processes are running. */
    LargeStore(GrpcTarget target, Plan plan, EventLoop loop) {
        this.target = target;
        this.plan = plan;
        this.loop = loop;
        this.pods = new Pods(plan.objects(), plan.valueBytes());
        this.creations = shuffled(pods.count(), 1);
        this.updates = shuffled(Math.min(pods.count() / plan.updateEvery(), MOST_UPDATES), plan.updateEvery());
        IntStream.range(0, MOST_CLIENTS)
                .forEach(client -> clients.add(new PodClient(target.channels().acquire(loop, client), pods)));
        if (clients.get(0).counted().join() != 0) {
            throw new IllegalStateException(
                    target.name() + " has keys under " + Pods.START.toStringUtf8() + " already");
        }
    }

    private List<Integer> shuffled(int count, int step) {
        List<Integer> numbers =
                IntStream.range(0, count).mapToObj(i -> i * step).collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(numbers, random);
        return numbers;
    }

    /** Deletes the objects. */
    void clear() {
        once(() -> clients.get(0).deleteAll());
    }

    /** @param round from 0 */
    Figures turn(Phase phase, int round) {
        prepare(phase, round);
        long before = diskBytes();
        long writesBefore = pods.writes();
        try (Meter meter = new Meter(target)) {
            Turn.Result result = Turn.run(loop, phase.clients(), calls(phase, round));
            long sent = (pods.writes() - writesBefore) * pods.bytes();
            return new Figures(result, sent, diskBytes() - before, meter.read());
        }
    }

    private void prepare(Phase phase, int round) {
        if (phase == Phase.UPDATE && round == 0) {
            revisionBeforeUpdates = pods.newest();
            revisionBeforeTurn = pods.newest();
        } else if (phase == Phase.CHURN) {
            once(() -> clients.get(0).compact(revisionBeforeTurn));
            revisionBeforeTurn = pods.newest();
        }
    }

    private void once(Turn.Call call) {
        Iterator<Turn.Call> one = List.of(call).iterator();
        Turn.run(loop, 1, client -> one.hasNext() ? one.next() : null);
    }

    private Turn.Calls calls(Phase phase, int round) {
        return switch (phase) {
            case CREATE -> writes(creations, round, plan.batch());
            case GET -> reads(client -> client.get(any(pods.count()), 1));
            case PAGE -> reads(client -> client.page(any(pods.count()), 0));
            case COUNT -> reads(PodClient::count);
            case UPDATE -> writes(updates, round, 1);
            case PAST_PAGE ->
                reads(client -> client.page(any(plan.updateEvery() * updates.size()), revisionBeforeUpdates));
            case CHURN -> churn();
        };
    }

    private static int any(int count) {
        return ThreadLocalRandom.current().nextInt(count);
    }

    /** This round's share of some objects, so many in a call. */
    private Turn.Calls writes(List<Integer> all, int round, int batch) {
        int rounds = plan.rounds();
        Iterator<Integer> share = all.subList(
                        all.size() / rounds * round,
                        round == rounds - 1 ? all.size() : all.size() / rounds * (round + 1))
                .iterator();
        return client -> {
            List<Integer> some = new ArrayList<>();
            while (some.size() < batch && share.hasNext()) {
                some.add(share.next());
            }
            return some.isEmpty() ? null : write(client, some);
        };
    }

    /** Each client has its own objects, so that none has a conflict. */
    private Turn.Calls churn() {
        AtomicInteger left = new AtomicInteger(Math.max(1, plan.churn() / plan.rounds()));
        int each = pods.count() / MOST_CLIENTS;
        return client -> left.getAndDecrement() > 0
                ? write(client, List.of(random.nextInt(each) * MOST_CLIENTS + client))
                : null;
    }

    private Turn.Call write(int client, List<Integer> some) {
        return () -> clients.get(client).write(some);
    }

    /** A lone client asks the members in turn, as etcd's own client does. */
    private Turn.Calls reads(Function<PodClient, CompletableFuture<?>> read) {
        long end = System.nanoTime() + plan.length().toNanos();
        AtomicInteger calls = new AtomicInteger();
        return client -> {
            PodClient next = clients.get(calls.getAndIncrement() % clients.size());
            return System.nanoTime() - end < 0 ? () -> read.apply(next) : null;
        };
    }

    private long diskBytes() {
        return (long) target.processes().values().stream()
                .mapToLong(ProcessFigures::writtenBytes)
                .average()
                .orElse(0);
    }

    @Override
    public void close() {
        IntStream.range(0, clients.size()).forEach(client -> target.channels().release(loop, client));
    }
}
