package io.trivet.bench.load;

import io.trivet.bench.load.compare.CompareCommand;
import io.trivet.bench.load.compare.CompareOptions;
import io.trivet.bench.load.failover.FailoverCommand;
import io.trivet.bench.load.failover.FailoverOptions;
import io.trivet.bench.load.large.LargeCommand;
import io.trivet.bench.load.large.LargeOptions;
import io.trivet.bench.load.watch.WatchCommand;
import io.trivet.bench.load.watch.WatchOptions;
import io.trivet.torture.options.UsageException;
import java.io.IOException;
import java.util.List;

/** {@code bin/bench}. */
public final class Bench {

    /** The measurement is done, and every answer was right. */
    static final int DONE = 0;

    /** An answer was wrong. */
    static final int WRONG_ANSWER = 1;

    /** The measurement was not possible; one sentence says why. */
    static final int CANNOT_RUN = 2;

    private static final String HELP = """
            Usage: bin/bench run [OPTION…]         generates load; starts its own cluster by default

              --workload W       set, get, mixed (nine gets for each set), cas (conditional sets), list (pages of 100)
                                 or txn (a compare and two puts); mixed by default
              --clients N        how many clients, each with a connection and one request at a time; 64 by default
              --value-size N     bytes of a value; 256 by default. Keys have 16
              --keys N           how many keys, preloaded and chosen uniformly; 100000 by default
              --seconds N        how long to measure; 30 by default
              --warm-up N        seconds of warm-up with the same load; 10 by default
              --rate N           requests per second (open loop), each timed from when it was due;
                                 without it each client sends its next request after the response (closed loop)
              --consistency C    linearizable or stale, of gets; linearizable by default
              --endpoints A,B…   addresses such as http://127.0.0.1:8001; three nodes of its own by default.
                                 The keys bench-0000000000 and so on are overwritten. For https:// the CA has to be one that
                                 the generator's JVM trusts: TRIVET_BENCH_OPTS=-Djavax.net.ssl.trustStore=FILE
              --tls              its own nodes use TLS, for peers and clients
              --report DIR       where result.json, report.html and the nodes' directories go; data/bench by default

            Usage: bin/bench compare [OPTION…]     the same load on three nodes of Trivet and of each peer, and for gets on a
                                                   server that returns a constant response

              --with PEER        etcd or zookeeper; may be given twice, and left out
              --workloads A,B…   set, get, mixed, cas, list, txn, stale (stale gets); set,get,mixed by default;
                                 zookeeper takes no part in list and txn
                                 As the API server of Kubernetes, over gRPC, with keys and sizes of their own:
                                 k8s-list        reads 10,000 objects of 4 KiB in one response; 3 clients at most
                                 k8s-page        reads them in pages of 500; 3 clients at most
                                 k8s-update      updates them; an update ends when 5 watchers have its event too
                                 k8s-heartbeat   updates the leases of 5,000 nodes
                                 k8s-event       creates events that expire
              --clients N,M…     how many clients; 64 by default
              --settle N         how many seconds each system serves before the first round, all workloads together: a JVM
                                 keeps warming up for minutes; 60 by default
              --rounds N         how many turns each system gets; 5 by default
              --seconds N        how long each turn is measured; 10 by default
              --warm-up N        seconds of warm-up with the same load; 3 by default
              --value-size N, --keys N, --report DIR   as above; data/compare by default

            Usage: bin/bench large [OPTION…]       fills a store with large objects, then reads, lists, counts and updates them as
                                                   Kubernetes does; also reports write amplification
              --with etcd        measures three members of etcd too
              --objects N        how many; 150000 by default. Each node needs twice their size on disk
              --value-size N     bytes of an object; 6000 by default
              --churn N          how many updates, with compactions between, end the run; as many as objects by default
              --settle N         how many seconds each system does all of that with a few objects first; 60 by default
              --rounds N         in how many turns each system does each phase; 5 by default
              --seconds N        how long a turn of reads lasts; 3 by default
              --endpoints A,B…   as above, without TLS. It writes under /registry/pods/, which must be empty, and compacts
              --report DIR       where the nodes' directories go; data/large by default
            Usage: bin/bench watch [OPTION…]       how many events per second watchers of all keys receive, and how soon after a set's
                                                   response

              --with etcd        measures three members of etcd too
              --watchers N,M…    how many watchers; 1,100,1000 by default
              --rate N           sets per second while latency is measured; 1000 by default
              --settle N, --rounds N, --seconds N, --warm-up N, --value-size N, --report DIR
                                 as above; data/watch by default

            Usage: bin/bench failover [OPTION…]    how long writes are unavailable when the leader is killed, stopped, frozen or
                                                   partitioned; partitions need root

              --with etcd        measures three members of etcd too
              --settle N         how many seconds each system serves before the first failure; 20 by default
              --rounds N         how often each failure strikes each system, in turn; 7 by default
              --share N          injects no failure: throttles each member to N percent of a CPU while clients write and hold
                                 sessions, and counts what they notice; needs root
              --seconds N        how long, in each round; 60 by default
              --report DIR       where the nodes' directories go; data/failover by default

            Usage: bin/bench micro [PATTERN…] [OPTION…]   runs JMH microbenchmarks: applying, reading, encoding

              PATTERN            a regular expression for benchmark names; all benchmarks by default
              OPTION             an option of JMH: -l lists the benchmarks, -prof gc measures allocation, -f 5 forks five JVMs

            TRIVET_JAVA_OPTS goes to the nodes. Everything that is read is checked.
            Exit code: 0 measured, 1 a response was wrong, 2 it could not run.
            """;

    private Bench() {}

    /** Runs a command line and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments)));
    }

    private static int run(List<String> arguments) {
        if (arguments.isEmpty() || arguments.contains("--help") || arguments.contains("-h")) {
            System.out.print(HELP);
            return arguments.isEmpty() ? CANNOT_RUN : DONE;
        }
        try {
            List<String> options = arguments.subList(1, arguments.size());
            return switch (arguments.get(0)) {
                case "compare" ->
                    new CompareCommand(CompareOptions.parse(options), System.out).run() ? DONE : WRONG_ANSWER;
                case "failover" -> {
                    new FailoverCommand(FailoverOptions.parse(options), System.out).run();
                    yield DONE;
                }
                case "large" -> new LargeCommand(LargeOptions.parse(options), System.out).run() ? DONE : WRONG_ANSWER;
                case "micro" -> MicroCommand.run(options);
                case "watch" -> new WatchCommand(WatchOptions.parse(options), System.out).run() ? DONE : WRONG_ANSWER;
                case "run" -> new RunCommand(RunOptions.parse(options), System.out).run();
                default -> throw new UsageException("there is no command " + arguments.get(0));
            };
        } catch (UsageException e) {
            return failed(e.getMessage() + "; see bin/bench --help");
        } catch (IOException | RuntimeException e) {
            return failed("it could not run: " + e.getMessage());
        }
    }

    private static int failed(String why) {
        System.err.println("bench: " + why);
        return CANNOT_RUN;
    }
}
