package io.trivet.server.http;

import io.trivet.server.http.access.Rule;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Parameters;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.ClusterService.Health;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code /livez}, {@code /readyz} and {@code /health}, with the parameters and the names of checks that etcd has. */
final class Probes {
    static final String LIVE = "/livez";
    static final String READY = "/readyz";
    static final String HEALTH = "/health";

    private static final String EXCLUDE = "exclude";
    private static final String VERBOSE = "verbose";
    private static final String SERIALIZABLE = "serializable";
    private static final String LOCAL_READ = "serializable_read";
    private static final Health OK = new Health(true, "");

    /** Null while the node starts. */
    private final @Nullable ClusterService cluster;

    private final BooleanSupplier servesGrpc;
    private final Supplier<String> waitsFor;

    private record Check(String name, Supplier<Health> health) {}

    private Probes(@Nullable ClusterService cluster, BooleanSupplier servesGrpc, Supplier<String> waitsFor) {
        this.cluster = cluster;
        this.servesGrpc = servesGrpc;
        this.waitsFor = waitsFor;
    }

    static Probes of(ClusterService cluster, BooleanSupplier servesGrpc) {
        return new Probes(cluster, servesGrpc, () -> "");
    }

    static Probes whileStarting(Supplier<String> waitsFor) {
        return new Probes(null, () -> false, waitsFor);
    }

    /** A node that can respond is alive: when its store or log fails, it exits. */
    private static List<Check> liveness() {
        return List.of(new Check(LOCAL_READ, () -> OK));
    }

    private List<Check> readiness() {
        return List.of(
                new Check(LOCAL_READ, () -> health(ClusterService::localReadiness)),
                new Check("linearizable_read", () -> health(this::servesBothApis)),
                new Check("data_corruption", () -> health(ClusterService::integrity)));
    }

    private Health servesBothApis(ClusterService serving) {
        Health reads = serving.readiness();
        return reads.ok() && !servesGrpc.getAsBoolean()
                ? new Health(false, "not ready: gRPC is not served now")
                : reads;
    }

    /** The result of {@code /readyz}. */
    Health ready() {
        return readiness().stream()
                .map(check -> check.health().get())
                .filter(health -> !health.ok())
                .findFirst()
                .orElse(new Health(true, "ready"));
    }

    private Health health(Function<ClusterService, Health> check) {
        return cluster == null ? new Health(false, "not ready: this node " + waitsFor.get()) : check.apply(cluster);
    }

    /** The probes of Trivet's own API. */
    List<Route> routes() {
        return List.of(probe(LIVE, "alive", liveness()), probe(READY, "ready", readiness()));
    }

    /** The probes that only etcd's API has: {@code /health}, and a path for each check. */
    List<Route> routesOfEtcd() {
        List<Route> routes = new ArrayList<>();
        routes.add(Route.read(HEALTH, Rule.OPEN, this::health).query(EXCLUDE + Parameters.REPEATED, SERIALIZABLE));
        liveness().forEach(check -> routes.add(probe(LIVE + "/" + check.name(), "alive", List.of(check))));
        readiness().forEach(check -> routes.add(probe(READY + "/" + check.name(), "ready", List.of(check))));
        // Unlike in etcd 3.6, this check is not part of /readyz: an observer serves all calls.
        routes.add(probe(
                READY + "/non_learner",
                "ready",
                List.of(new Check("non_learner", () -> health(ClusterService::vote)))));
        return routes;
    }

    private static Route probe(String path, String word, List<Check> checks) {
        return Route.read(path, Rule.OPEN, request -> CompletableFuture.completedFuture(run(request, word, checks)))
                .query(EXCLUDE + Parameters.REPEATED, VERBOSE);
    }

    private static Response run(Request request, String word, List<Check> checks) {
        StringBuilder lines = new StringBuilder();
        String failure = null;
        for (Check check : checks) {
            if (!isExcluded(request, check.name())) {
                Health health = check.health().get();
                lines.append(
                        health.ok()
                                ? "[+]" + check.name() + " ok\n"
                                : "[-]" + check.name() + " failed: " + health.reason() + "\n");
                failure = failure != null || health.ok() ? failure : health.reason();
            }
        }
        boolean isVerbose = request.parameters().bytes(VERBOSE) != null;
        if (failure != null) {
            return Response.text(503, isVerbose ? lines + failure : failure);
        }
        return Response.text(200, isVerbose ? lines + "ok" : word);
    }

    private static boolean isExcluded(Request request, String name) {
        return request.parameters().all(EXCLUDE).stream()
                .anyMatch(given -> name.equalsIgnoreCase(new String(given, StandardCharsets.UTF_8)));
    }

    /**
     * Serves {@code /health}. A member that is out of space stops the writes of all. A corrupt member stops only
     * itself.
     */
    private CompletableFuture<Response> health(Request request) {
        boolean isLocal = "true".equalsIgnoreCase(request.parameters().text(SERIALIZABLE));
        Health own = health(isLocal ? ClusterService::localReadiness : this::servesBothApis);
        if (cluster != null && !cluster.integrity().ok() && !isExcluded(request, "CORRUPT")) {
            return CompletableFuture.completedFuture(json(new Health(false, "ALARM CORRUPT")));
        } else if (cluster == null || !own.ok() || isExcluded(request, "NOSPACE")) {
            return CompletableFuture.completedFuture(json(own));
        }
        return cluster.hasSpace().thenApply(has -> json(has ? own : new Health(false, "ALARM NOSPACE")));
    }

    private static Response json(Health health) {
        return Response.json(
                health.ok() ? 200 : 503,
                Map.of(),
                Json.object()
                        .put("health", String.valueOf(health.ok()))
                        .put("reason", health.ok() ? "" : health.reason()));
    }
}
