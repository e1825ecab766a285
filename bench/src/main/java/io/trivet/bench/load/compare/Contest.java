package io.trivet.bench.load.compare;

import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.kubernetes.KubernetesLoad;
import io.trivet.bench.load.system.GrpcTarget;
import io.trivet.bench.load.system.Target;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One load with which the systems are compared.
 *
 * @param workload its name
 * @param clients how many
 */
record Contest(String workload, int clients) {

    private static final String STALE = "stale";

    /** All workloads; {@code stale} is gets from a member's own data. */
    static final class Workloads implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.concat(
                            Stream.of("set", "get", "mixed", "cas", "list", "txn", STALE),
                            KubernetesLoad.labels().stream())
                    .iterator();
        }
    }

    /** A load with as many of the clients that were asked for as it takes. */
    static Contest of(String workload, int clients) {
        return new Contest(
                workload,
                KubernetesLoad.named(workload)
                        .map(load -> load.clients(clients))
                        .orElse(clients));
    }

    private Mix mix() {
        return isStale() ? Mix.GET : Mix.valueOf(workload.toUpperCase(Locale.ROOT));
    }

    private Optional<KubernetesLoad> kubernetes() {
        return KubernetesLoad.named(workload);
    }

    /** Whether it needs etcd's API over gRPC. */
    boolean needsGrpc() {
        return kubernetes().isPresent();
    }

    boolean linearizable() {
        return !isStale();
    }

    /** Whether to include the server with a constant answer, which shows how fast reads could be at most. */
    boolean reads() {
        return !needsGrpc() && mix() == Mix.GET;
    }

    /** Whether a system takes part. */
    boolean includes(Target target) {
        return needsGrpc() ? target instanceof GrpcTarget : target.takes(mix());
    }

    /** The interfaces that are measured of a system that takes part, by name. */
    Map<String, Connector> interfaces(Target target, Ledger ledger) {
        return target instanceof GrpcTarget system && needsGrpc()
                ? Map.of(GrpcTarget.GRPC, kubernetes().orElseThrow().connector(system.channels(), ledger))
                : target.interfaces(linearizable());
    }

    /** The keys that it uses, where {@code usual} is what most loads do. */
    Keyspace keyspace(Keyspace usual) {
        return kubernetes().map(KubernetesLoad::keyspace).orElse(usual);
    }

    /** Whether its keys are written before it is measured. */
    boolean needsRecords() {
        return kubernetes().map(KubernetesLoad::needsRecords).orElse(true);
    }

    /** The calls of a run. */
    Work work(Ledger ledger, long seed) {
        return kubernetes()
                .map(load -> load.work(ledger, seed))
                .orElseGet(() -> Work.random(mix(), ledger.keyspace().keys(), seed));
    }

    private boolean isStale() {
        return workload.equals(STALE);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s, %d client%s", workload, clients, clients == 1 ? "" : "s");
    }
}
