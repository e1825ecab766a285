package io.trivet.server.http;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.load.RequestLoad;
import io.trivet.server.http.monitor.MonitorHandler;
import io.trivet.server.http.response.ResponseLimits;
import io.trivet.server.http.v1.InitHandler;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.join.FormingOrder;
import io.trivet.server.service.StoreAccess;
import java.util.List;
import java.util.stream.Collectors;

/** The calls that a node serves, for tests that must not forget one. */
public final class ServedCalls {
    private ServedCalls() {}

    /** Each as {@code METHOD /path}, with {@code {key}} for what follows. */
    public static List<String> calls() throws Exception {
        return routes().stream()
                .flatMap(route -> route.methods().stream().sorted().map(method -> method + " " + route.path()))
                .collect(Collectors.toList());
    }

    static List<Route> routes() throws Exception {
        StoreAccess access = new StoreAccess(
                SystemScheduler.INSTANCE,
                null,
                null,
                Runnable::run,
                1,
                new NodeMemory(SystemScheduler.INSTANCE, MemoryBudget.ofHeap(512 << 20)),
                (message, cause) -> {},
                new Metrics());
        NodeConfig config = ConfigLoader.load(null, List.of());
        return Routes.of(
                new Services(
                        SystemScheduler.INSTANCE,
                        access,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null),
                Probes.whileStarting(() -> ""),
                null,
                new RequestLoad(SystemScheduler.INSTANCE, config),
                new MetricsHandler(new Metrics(), Runnable::run),
                new MonitorHandler(null, null, config.nodeId(), Runnable::run),
                new InitHandler(config, new FormingOrder(SystemScheduler.INSTANCE), () -> ""),
                new ResponseLimits(SystemScheduler.INSTANCE, config.http().idleTimeout()),
                config);
    }
}
