package io.trivet.bench.load;

import io.trivet.bench.cluster.Target;
import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.bench.cluster.TrivetEndpoints;
import io.trivet.bench.load.driver.Benchmark;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.driver.Load;
import io.trivet.bench.load.driver.Measured;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Second;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.measure.WarmUp;
import io.trivet.bench.load.report.Report;
import io.trivet.torture.options.UsageException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench run}: measures one workload on one cluster. */
@Command(
        name = "run",
        description = {
            "Generates load; starts its own cluster by default.",
            "For https:// its JVM has to trust the CA: TRIVET_BENCH_OPTS=-Djavax.net.ssl.trustStore=FILE"
        })
final class RunCommand extends Benchmark {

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
            paramLabel = Keyspace.MIN_VALUE_BYTES + "..1048576",
            description = "bytes of a value")
    private int valueBytes = 256;

    @Option(
            names = "--keys",
            paramLabel = "2..100000000",
            description = "how many keys of 16 bytes, preloaded and chosen uniformly")
    private int keys = 100_000;

    @Option(names = "--seconds", paramLabel = "1..86400", description = "how long to measure")
    private Duration length = Duration.ofSeconds(30);

    @Option(names = "--settle", paramLabel = "0..3600", description = WarmUp.HELP)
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
    protected void measure(Driver driver) throws IOException {
        out.println(describe());
        Contender<Target> trivet = driver.start(
                "trivet",
                () -> endpoints.isEmpty() ? TrivetCluster.start(directory(), tls) : new TrivetEndpoints(endpoints));
        Keyspace keyspace = new Keyspace(keys, valueBytes);
        print("  wrote every key in %.1f s", trivet.fill(keyspace, this::show).seconds());
        Connector connector = trivet.target().connector(isLinearizable());
        Schedule schedule = Schedule.of(rate, clients);
        LongFunction<Work> work = seed -> Work.random(mix, keys, seed);
        Load load = new Load(connector, clients, trivet.ledger(keyspace), isLinearizable(), work, schedule);
        trivet.warmUp(new WarmUp(settle, out), trivet.name(), load);
        Measured measured = trivet.measure(load, warmUp, length, this::show);
        Report report = RunReport.of(describe(), measured);
        out.print(report.text());
        report.write(directory(), describe(), driver.violations(), out);
    }

    private boolean isLinearizable() {
        return consistency.equals("linearizable");
    }

    private void show(Second second) {
        print(
                "  %4.0f s  %,8d responses, %d failed, p50 %.2f ms, p99 %.2f ms, longest %.2f ms",
                second.at(), second.answered(), second.failed(), second.p50(), second.p99(), second.longest());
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
