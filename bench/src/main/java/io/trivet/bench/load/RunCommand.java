package io.trivet.bench.load;

import io.trivet.bench.load.generator.Generator;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.LoadResult;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Second;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.measure.Measured;
import io.trivet.bench.load.measure.Measurement;
import io.trivet.bench.load.measure.Settling;
import io.trivet.bench.load.system.Target;
import io.trivet.bench.load.system.TrivetCluster;
import io.trivet.bench.load.system.TrivetEndpoints;
import io.trivet.torture.options.UsageException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench run}. */
@Command(
        name = "run",
        description = {
            "Generates load; starts its own cluster by default.",
            "For https:// its JVM has to trust the CA: TRIVET_BENCH_OPTS=-Djavax.net.ssl.trustStore=FILE"
        })
final class RunCommand extends Measurement {

    @Option(
            names = "--workload",
            paramLabel = "W",
            description = "set, get, mixed (nine gets for each set), cas (conditional sets), list (pages of 100) or txn"
                    + " (a compare and two puts)")
    private Mix mix = Mix.MIXED;

    @Option(
            names = "--clients",
            paramLabel = "1..10000",
            description = "how many clients, each with a connection and one request at a time")
    private int clients = 64;

    @Option(
            names = "--value-size",
            paramLabel = Keyspace.SHORTEST_VALUE + "..1048576",
            description = "bytes of a value")
    private int valueBytes = 256;

    @Option(
            names = "--keys",
            paramLabel = "2..100000000",
            description = "how many keys of 16 bytes, preloaded and chosen uniformly")
    private int keys = 100_000;

    @Option(names = "--seconds", paramLabel = "1..86400", description = "how long to measure")
    private Duration length = Duration.ofSeconds(30);

    @Option(names = "--settle", paramLabel = "0..3600", description = Settling.HELP)
    private Duration settle = Duration.ZERO;

    @Option(names = "--warm-up", paramLabel = "0..86400", description = "seconds of warm-up with the same load")
    private Duration warmUp = Duration.ofSeconds(10);

    @Option(
            names = "--rate",
            paramLabel = "1..1000000",
            description = "requests per second (open loop), each timed from when it was due; by default each client"
                    + " sends its next request after the response (closed loop)")
    private int rate;

    @Option(names = "--consistency", paramLabel = "linearizable|stale", description = "of gets")
    private String consistency = "linearizable";

    @Option(
            names = "--endpoints",
            paramLabel = "URL",
            split = ",",
            converter = TrivetEndpoints.Address.class,
            description = "addresses such as http://127.0.0.1:8001; three nodes of its own by default. The keys"
                    + " bench-0000000000 and so on are overwritten.")
    List<URI> endpoints = List.of();

    @Option(names = "--tls", description = "its own nodes use TLS, for peers and clients")
    private boolean tls;

    @Override
    public void complete() {
        if (tls && !endpoints.isEmpty()) {
            throw new UsageException("--tls is for a cluster of its own, not for --endpoints");
        }
    }

    @Override
    protected boolean measure() throws IOException {
        Files.createDirectories(report());
        out.println(describe());
        Keyspace keyspace = new Keyspace(keys, valueBytes);
        Ledger ledger = new Ledger(keyspace);
        Measured measured;
        try (Target target = target();
                Generator generator =
                        new Generator(target.connector(isLinearizable()), clients, ledger, isLinearizable())) {
            LoadResult fill = generator.fill(keyspace.atOnce(), this::show);
            out.printf(Locale.ROOT, "  wrote every key in %.1f s%n", fill.seconds());
            LongFunction<Work> work = seed -> Work.random(mix, keys, seed);
            new Settling(target.name(), settle, out).under(target, Measured.load(generator, work, schedule()));
            measured = Measured.of(target, generator, work, schedule(), warmUp, length, this::show);
        }
        out.print(Summary.of(measured));
        List<String> violations = ledger.violations();
        new Report(describe(), measured, violations).write(report());
        out.println("report: " + report().resolve("report.html"));
        violations.forEach(violation -> out.println("WRONG: " + violation));
        out.println(violations.isEmpty() ? "every answer was right" : "an answer was WRONG");
        return violations.isEmpty();
    }

    private Target target() {
        return endpoints.isEmpty() ? TrivetCluster.start(report(), tls) : new TrivetEndpoints(endpoints);
    }

    private boolean isLinearizable() {
        return consistency.equals("linearizable");
    }

    private void show(Second second) {
        out.printf(
                Locale.ROOT,
                "  %4.0f s  %,8d answered, %d failed, p50 %.2f ms, p99 %.2f ms, longest %.2f ms%n",
                second.at(),
                second.answered(),
                second.failed(),
                second.p50(),
                second.p99(),
                second.longest());
    }

    private Schedule schedule() {
        return rate == 0 ? Schedule.closedLoop() : Schedule.fixedRate(rate, clients);
    }

    /** Describes the run in one line. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "%s%s%s, %d clients%s, %,d keys, values of %,d bytes, %d s",
                mix,
                isLinearizable() ? "" : " (stale)",
                tls ? " over TLS" : "",
                clients,
                rate == 0 ? "" : String.format(Locale.ROOT, " at %,d calls a second", rate),
                keys,
                valueBytes,
                length.toSeconds());
    }
}
