package io.trivet.torture;

import io.trivet.testing.Poll;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.expiry.ExpiringClient;
import io.trivet.torture.fault.Clients;
import io.trivet.torture.fault.FaultRunner;
import io.trivet.torture.history.History;
import io.trivet.torture.lock.LockClient;
import io.trivet.torture.prelude.Prelude;
import io.trivet.torture.recipe.RegistrationClient;
import java.util.List;
import java.util.Map;

/** Pauses the load's writes, for a quiet moment or a cutover to another cluster. */
final class Pauses implements Clients, Prelude.Cutover {

    private static final String LEASED = FaultRunner.KEYS + "leased";
    private static final String VALUE = "~".repeat(5_000);

    private final LocalCluster cluster;
    private final Load load;
    private final History history;

    Pauses(LocalCluster cluster, Load load, History history) {
        this.cluster = cluster;
        this.load = load;
        this.history = history;
    }

    @Override
    public void pause() {
        load.pause(true);
        Poll.until("the clients have paused", Operator.TIMEOUT, load::hasPaused);
        for (String prefix : List.of(ExpiringClient.PREFIX, LockClient.PREFIX, RegistrationClient.PREFIX)) {
            cluster.operator()
                    .call(
                            "all of " + prefix + " has expired",
                            node -> node.listAsync(prefix, 1, ReadOptions.LINEARIZABLE)
                                    .join(),
                            list -> list.ok() && list.json().path("items").isEmpty());
        }
    }

    @Override
    public void resume() {
        load.pause(false);
    }

    @Override
    public void compact(long revision) {
        load.compactor().compactUpTo(revision);
    }

    /**
     * The clients' leases expire in the pause, so this creates another lease and a long value on it, which the
     * successor must have.
     */
    @Override
    public void during(Runnable succession) {
        Operator operator = cluster.operator();
        try {
            pause();
            String lease = operator.call("a lease", node -> node.post("/v1/leases", Map.of("ttl", "1h")))
                    .json()
                    .path("id")
                    .asText();
            long last = operator.call(
                            "a put", node -> node.put(LEASED, VALUE, WriteOptions.PLAIN.with("Kv-Lease", lease)))
                    .storeRevision();
            for (NodeProcess node : cluster.nodes()) {
                Operator.await(
                        node,
                        "has the last write",
                        () -> node.client().get(LEASED).ok());
            }
            load.compactor().awaitWatchers(last);
            history.compacting(last + 1);

            succession.run();

            if (!operator.call("a get", node -> node.get(LEASED)).text().equals(VALUE)) {
                history.complain("the successor has another value", LEASED);
            }
            operator.call(
                    "the lease is revoked",
                    node -> node.call("DELETE", "/v1/leases/" + lease),
                    reply -> reply.ok() || reply.status() == 404);
            operator.call("the lease's record is gone", node -> node.get(LEASED), reply -> reply.status() == 404);
        } finally {
            resume();
        }
    }
}
