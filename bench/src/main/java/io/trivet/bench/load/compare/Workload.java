package io.trivet.bench.load.compare;

import io.netty.channel.EventLoop;
import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.cluster.Target;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Load;
import io.trivet.bench.load.etcd.GrpcChannels;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Kind;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.generator.Schedule;
import io.trivet.bench.load.generator.Work;
import io.trivet.bench.load.kubernetes.ApiServerConnection;
import io.trivet.bench.load.kubernetes.EventConnection;
import io.trivet.bench.load.kubernetes.WatchedConnection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;

/** A load with which systems are compared. Those of Kubernetes act as its API server, over gRPC, with their own keys and sizes. */
enum Workload {
    SET(Mix.SET),
    GET(Mix.GET),
    MIXED(Mix.MIXED),
    CAS(Mix.CAS),
    LIST(Mix.LIST),
    TXN(Mix.TXN),
    /** Gets from a member's own data. */
    STALE(Mix.GET),
    /** All objects of a kind in one response, as an API server reads them when it starts. */
    K8S_LIST(Mix.LIST),
    /** All objects of a kind in pages of 500 at one revision, as {@code kubectl get} reads them. */
    K8S_PAGE(Mix.LIST),
    /** Updates of objects. Each completes when five watchers have its event too. */
    K8S_UPDATE(Mix.CAS),
    /** Updates of the small records with which nodes report that they are alive. */
    K8S_HEARTBEAT(Mix.CAS),
    /** New records that expire. */
    K8S_EVENT(Mix.CAS);

    private static final int API_SERVERS = 3;
    private static final int PODS = 10_000;
    private static final int PAGE_SIZE = 500;

    private final Mix mix;

    Workload(Mix mix) {
        this.mix = mix;
    }

    boolean isKubernetes() {
        return compareTo(K8S_LIST) >= 0;
    }

    /** Whether a system takes part. */
    boolean includes(Target target) {
        return isKubernetes() ? target instanceof GrpcTarget : target.supports(mix);
    }

    /** Limits the number of clients: only API servers read lists of 40 MB. */
    int clients(int wanted) {
        return this == K8S_LIST || this == K8S_PAGE ? Math.min(API_SERVERS, wanted) : wanted;
    }

    /** Whether its keys are written before it is measured. */
    boolean needsRecords() {
        return this != K8S_EVENT;
    }

    /** @param usual the keys of the workloads that have none of their own */
    Keyspace keyspace(Keyspace usual) {
        return switch (this) {
            case SET, GET, MIXED, CAS, LIST, TXN, STALE -> usual;
            case K8S_LIST, K8S_PAGE, K8S_UPDATE -> new Keyspace("/registry/pods/default/", PODS, 4_096);
            case K8S_HEARTBEAT -> new Keyspace("/registry/leases/kube-node-lease/", 5_000, 512);
            case K8S_EVENT -> new Keyspace("/registry/events/default/", 1_000_000, 1_024);
        };
    }

    /** Returns the load for each interface of a system that takes part, by the interface's name. Each load is for one turn. */
    Map<String, Load> loads(Contender<?> contender, Ledger ledger, int clients) {
        Target target = contender.target();
        boolean linearizable = this != STALE;
        Map<String, Connector> interfaces = isKubernetes() && target instanceof GrpcTarget store
                ? Map.of(GrpcTarget.GRPC, apiServer(store.channels(), contender.loop(), ledger))
                : target.interfaces(linearizable);
        Map<String, Load> loads = new LinkedHashMap<>();
        LongFunction<Work> work = seed -> work(ledger, seed);
        interfaces.forEach((name, connector) ->
                loads.put(name, new Load(connector, clients, ledger, linearizable, work, Schedule.closedLoop())));
        return loads;
    }

    private Connector apiServer(GrpcChannels channels, EventLoop loop, Ledger ledger) {
        return switch (this) {
            case K8S_UPDATE -> WatchedConnection.connector(channels, loop, ledger);
            case K8S_EVENT -> (same, client) -> new EventConnection(channels.channel(loop, client));
            default ->
                (same, client) ->
                        new ApiServerConnection(channels.channel(loop, client), this == K8S_PAGE ? PAGE_SIZE : PODS);
        };
    }

    private Work work(Ledger ledger, long seed) {
        int keys = ledger.keyspace().keys();
        return switch (this) {
            case K8S_LIST, K8S_PAGE -> Work.lists(keys);
            case K8S_EVENT -> Work.inOrder(Kind.CAS, ledger.writtenKeys(), keys);
            default -> Work.random(mix, keys, seed);
        };
    }

    /** Returns its name on a command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
