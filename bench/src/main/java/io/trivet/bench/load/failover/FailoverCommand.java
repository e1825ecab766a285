package io.trivet.bench.load.failover;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.FailingCluster;
import io.trivet.bench.cluster.TrivetCluster;
import io.trivet.bench.load.driver.Benchmark;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.driver.WithEtcd;
import io.trivet.bench.load.report.Table;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.CpuShare;
import io.trivet.torture.cluster.DelayLine;
import io.trivet.torture.cluster.Own;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code bin/bench failover}: injects each failure into the leader of each system in turn. With {@code --share}, it
 * throttles each system's members instead.
 */
@Command(
        name = "failover",
        description =
                "Measures how long writes are unavailable when the leader is killed, stopped, frozen or partitioned;"
                        + " partitions need root.")
public final class FailoverCommand extends Benchmark {

    /** How long clients write before a failure. */
    private static final Duration BEFORE = Duration.ofSeconds(1);

    /** How often every member gets a write. It is also the resolution of the gaps. */
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(5);

    private static final String LINE = "%-15s";

    @Mixin
    private WithEtcd systems = new WithEtcd();

    @Option(
            names = "--settle",
            paramLabel = "0..3600",
            description = "how many seconds each system serves before the first failure")
    private Duration settle = Duration.ofSeconds(20);

    @Option(
            names = "--rounds",
            paramLabel = "1..1000",
            description = "how often each failure strikes each system, in turn")
    private int rounds = 7;

    @Option(names = "--failures", paramLabel = "crash|stop|hang|cut", split = ",", description = "which to inject")
    private List<String> names = List.of("crash", "stop", "hang", "cut");

    /** The default is longer than a usual election, so that a second election counts too. */
    @Option(
            names = "--lasting",
            paramLabel = "1..3600",
            description = "how many seconds a failure lasts, and then until a write is acknowledged")
    private Duration lasting = Duration.ofSeconds(5);

    @Option(
            names = "--round-trip",
            paramLabel = "0..400",
            description = "milliseconds between any two members; needs root")
    private int roundTripMillis;

    @Option(
            names = "--share",
            paramLabel = "1..1000",
            description =
                    "injects no failure: throttles each member to this percentage of a CPU while clients write and"
                            + " hold sessions, and counts what they notice; needs root; off by default")
    int share;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "how long, in each round")
    Duration time = Duration.ofSeconds(60);

    @Override
    protected void measure(Driver driver) {
        if (share > 0) {
            CpuShare.missing().ifPresent(why -> {
                throw new IllegalStateException(why);
            });
        }
        if (roundTripMillis > 0) {
            DelayLine.require("--round-trip is not possible");
        }
        Set<Failure> failures = failures();
        Own.NETWORK.missing().ifPresent(why -> {
            out.println("without a " + Failure.CUT + ": " + why);
            failures.remove(Failure.CUT);
        });
        driver.neverFreeze();
        List<Contender<FailingCluster>> contenders = systems.start(
                driver, () -> TrivetCluster.startApart(directory()), () -> EtcdCluster.startApart(directory()));
        contenders.forEach(this::settle);
        if (share > 0) {
            print(LINE + "%s", "", ShareRun.HEADER);
            for (int round = 0; round < rounds; round++) {
                contenders.forEach(next -> print(LINE + "%s", next.name(), ShareRun.of(next, share, time)));
            }
            return;
        }
        Map<Failure, Rounds<Long>> gaps = new EnumMap<>(Failure.class);
        for (int round = 1; round <= rounds; round++) {
            out.println("round " + round + " of " + rounds);
            for (Failure failure : failures) {
                gaps.computeIfAbsent(failure, any -> new Rounds<>())
                        .add(driver.round(contenders, contender -> gapMillis(contender, failure)));
            }
        }
        print("%nmilliseconds without an acknowledged write: median, least and most");
        gaps.forEach((failure, millis) -> out.println(Table.line(failure.toString(), millis, gap -> gap, "%,.0f")));
    }

    Set<Failure> failures() {
        Set<Failure> failures = EnumSet.noneOf(Failure.class);
        names.forEach(name -> failures.add(Failure.valueOf(name.toUpperCase(Locale.ROOT))));
        return failures;
    }

    @Override
    protected String verdict() {
        return "no values were read, so none were checked";
    }

    private void settle(Contender<FailingCluster> contender) {
        if (roundTripMillis > 0) {
            contender.target().delay(Duration.ofMillis(roundTripMillis));
        }
        try (SteadyWrites writes = new SteadyWrites(contender, WRITE_INTERVAL)) {
            writes.awaitLeader();
            Poll.pause(settle);
        }
    }

    /** Fails the leader, and returns the longest time without an acknowledged write. */
    private long gapMillis(Contender<FailingCluster> contender, Failure failure) {
        FailingCluster system = contender.target();
        try (SteadyWrites writes = new SteadyWrites(contender, WRITE_INTERVAL)) {
            int leader = writes.awaitLeader();
            Poll.pause(BEFORE);
            long failedAt = System.nanoTime();
            failure.strike(system, leader);
            Poll.pause(lasting);
            writes.awaitServed();
            long gap = writes.longestGap(failedAt, System.nanoTime()).toMillis();
            failure.repair(system, leader);
            writes.awaitLeader();
            print("  " + LINE + "%-7s %,6d ms", failure, contender.name(), gap);
            return gap;
        }
    }
}
