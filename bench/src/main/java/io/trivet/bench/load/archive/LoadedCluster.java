package io.trivet.bench.load.archive;

import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.measure.Measured;
import io.trivet.bench.load.measure.Settling;
import io.trivet.bench.load.system.TrivetCluster;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Three nodes, and the sets that they get. One thread. */
final class LoadedCluster implements AutoCloseable {
    /** More would send a new cluster tens of megabytes at once, which it cannot write in time. */
    private static final int FILLERS = 8;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final TrivetCluster nodes;
    private final Ledger ledger;
    private final int clients;
    private final KvClient client;

    LoadedCluster(Path folder, Keyspace keyspace, int clients) {
        this.nodes = TrivetCluster.start(folder, false);
        this.ledger = new Ledger(keyspace);
        this.clients = clients;
        this.client = new KvClient(KvClient.httpClient(Runnable::run), nodes.member(0));
    }

    TrivetCluster nodes() {
        return nodes;
    }

    /** Writes every key. */
    LoadResult fill() {
        return with(FILLERS, generator -> generator.fill(ledger.keyspace().atOnce(), second -> {}));
    }

    void settle(Settling settling) {
        with(clients, generator -> {
            settling.under(nodes, Measured.load(generator, this::sets, Schedule.closedLoop()));
            return true;
        });
    }

    Measured turn(Duration length) {
        return with(
                clients,
                generator -> Measured.of(
                        nodes, generator, this::sets, Schedule.closedLoop(), Duration.ZERO, length, second -> {}));
    }

    private Work sets(long seed) {
        return Work.random(Mix.SET, ledger.keyspace().keys(), seed);
    }

    private <T> T with(int count, Function<Generator, T> load) {
        try (Generator generator = new Generator(nodes.connector(true), count, ledger, true)) {
            return load.apply(generator);
        }
    }

    /** That of the last acknowledged write, or a later one. */
    long revision() {
        return Poll.untilPresent(
                "a read",
                TIMEOUT,
                () -> client.get("first") instanceof Reply.Response read && read.ok()
                        ? Optional.of(read.storeRevision())
                        : Optional.empty());
    }

    /** Those of the load, and the one that a {@link TrivetCluster} begins with. */
    long keys() {
        return ledger.keyspace().keys() + 1L;
    }

    List<String> violations() {
        return ledger.violations();
    }

    @Override
    public void close() {
        nodes.close();
    }
}
