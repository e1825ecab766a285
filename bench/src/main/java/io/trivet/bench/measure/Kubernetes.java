package io.trivet.bench.measure;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.bench.cluster.ApiServer;
import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.measure.Spread;
import io.trivet.bench.load.system.EtcdTarget;
import io.trivet.bench.load.system.Target;
import io.trivet.bench.load.system.TrivetCluster;
import io.trivet.torture.cluster.Signal;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Measures a real API server of Kubernetes on Trivet, and another on etcd. They take turns, and the other side is frozen.
 * Each has its first turn right after its start ("new"); the last three rounds count as "warm".
 */
final class Kubernetes {
    private static final int WARM_ROUNDS = 3;
    private static final int ROUNDS = Math.max(1 + WARM_ROUNDS, Integer.getInteger("trivet.rounds", 7));
    private static final int IN_PARALLEL = 3_000;
    private static final int ONE_BY_ONE = 500;
    private static final int LISTS = 10;
    private static final String PATH = "/api/v1/namespaces/default/configmaps";
    private static final String OBJECT =
            "{\"metadata\":{\"generateName\":\"bench-\"},\"data\":{\"value\":\"" + "v".repeat(1_000) + "\"}}";

    private final Target store;
    private final ApiServer server;

    /** For each step, its duration in each round. */
    private final Map<String, List<Double>> seconds = new LinkedHashMap<>();

    private Kubernetes(Target store, ApiServer server) {
        this.store = store;
        this.server = server;
    }

    /** Needs {@code kube-apiserver} 1.32 or newer, etcd, openssl and curl on the path. */
    public static void main(String[] arguments) throws IOException {
        EtcdCluster.requireInstalled();
        if (!Tool.installed(ApiServer.COMMAND)) {
            throw new IllegalStateException(ApiServer.COMMAND + " is not on the PATH");
        }
        Path parent = Files.createDirectories(Path.of("target", "measure").toAbsolutePath());
        try (TrivetCluster trivet = TrivetCluster.start(parent, false);
                ApiServer onTrivet = new ApiServer(parent, trivet.endpoints())) {
            Kubernetes ours = new Kubernetes(trivet, onTrivet);
            ours.turn();
            try (EtcdTarget etcd = EtcdTarget.start(parent);
                    ApiServer onEtcd = new ApiServer(parent, etcd.endpoints())) {
                Kubernetes theirs = new Kubernetes(etcd, onEtcd);
                theirs.turn();
                for (int round = 1; round < ROUNDS; round++) {
                    ours.turn();
                    theirs.turn();
                }
                ours.seconds.forEach((step, own) -> print(step, own, Objects.requireNonNull(theirs.seconds.get(step))));
            }
        }
    }

    private void turn() throws IOException {
        store.send(Signal.CONT);
        store.awaitReady();
        Signal.CONT.send(server.pid());
        server.awaitReady();
        time("create, 8 clients", IN_PARALLEL, "--json", OBJECT, "--parallel", "--parallel-max", "8");
        time("create, 1 client", ONE_BY_ONE, "--json", OBJECT);
        requireObjects(IN_PARALLEL + ONE_BY_ONE);
        time("list all", LISTS);
        time("delete all", 1, "--request", "DELETE");
        requireObjects(0);
        Signal.STOP.send(server.pid());
        store.send(Signal.STOP);
    }

    private void time(String step, int requests, String... options) {
        Tool run = server.request(PATH, requests, options).checked();
        seconds.computeIfAbsent(step, name -> new ArrayList<>()).add(run.took().toNanos() / 1e9);
    }

    private void requireObjects(int expected) throws IOException {
        String list = server.request(PATH, 1).checked().output();
        int found = new ObjectMapper().readTree(list).path("items").size();
        if (found != expected) {
            throw new IllegalStateException(store.name() + " has " + found + " objects, not " + expected);
        }
    }

    /** A ratio above 1 means that Trivet is faster. */
    private static void print(String step, List<Double> trivet, List<Double> etcd) {
        List<Double> ratios = IntStream.range(0, ROUNDS)
                .mapToObj(i -> etcd.get(i) / trivet.get(i))
                .toList();
        System.out.printf(
                Locale.ROOT,
                "%-18s new: trivet %.2f s, etcd %.2f s, ratio %.2f   warm: trivet %.2f s, etcd %.2f s, ratio %s%n",
                step,
                trivet.get(0),
                etcd.get(0),
                ratios.get(0),
                warm(trivet).median(),
                warm(etcd).median(),
                warm(ratios).toString("%.2f"));
    }

    private static Spread warm(List<Double> rounds) {
        return Spread.of(rounds.subList(ROUNDS - WARM_ROUNDS, ROUNDS));
    }
}
