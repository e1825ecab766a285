package io.trivet.simulation.scenario;

import static io.trivet.simulation.scenario.Requests.bytes;
import static io.trivet.simulation.scenario.Requests.put;

import io.trivet.server.flow.Quota;
import io.trivet.server.service.watch.Watch;
import io.trivet.server.service.watch.WatchRequest;
import io.trivet.server.service.watch.Watcher;
import io.trivet.simulation.cluster.SimulatedNode;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.torture.multikey.Call;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Clients of etcd's API that open a watch and write immediately. The watch must deliver the write, although the client
 * did not wait for the watch to be created.
 */
public final class QuickWatches implements Scenario {
    /** The prefix of this scenario's keys, whose writes may get no response. */
    static final String PREFIX = "quick/";

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Override
    public void step(Run run, Random random) {
        if (run.isDisturbed()) { // the write may get no response, or the watch may lose its node
            return;
        }
        int node = random.nextInt(run.cluster().size());
        String key = run.name(PREFIX);
        long sent = run.now();
        boolean[] isDelivered = {false};
        run.call("watch and put of " + key, node, at -> {
                    watch(at, bytes(key), isDelivered);
                    return at.writes().write(new Write(put(key, key)), TIMEOUT, at.client());
                })
                .thenAccept(outcome -> {
                    run.recordResponse(node, new Call.Put(key, key), outcome.revision(), sent);
                    run.loop().after(TIMEOUT.toNanos(), () -> requireDelivered(run, key, outcome, isDelivered[0]));
                });
    }

    private static void requireDelivered(Run run, String key, Outcome outcome, boolean isDelivered) {
        if (!isDelivered && !run.isDisturbed()) {
            run.complain("a watch missed the write that came right behind it: " + key + ", " + outcome);
        }
    }

    private static void watch(SimulatedNode node, byte[] key, boolean[] isDelivered) {
        WatchRequest request = WatchRequest.resumable(KeyRange.ofKey(key), 0, false);
        CompletableFuture<Long> here = node.watches().here(node.client());
        node.watches()
                .openHere(request, new Watcher(() -> true, false, new Quota(Long.MAX_VALUE)), null, here)
                .thenAccept(watch -> read(node, watch, isDelivered));
    }

    private static void read(SimulatedNode node, Watch watch, boolean[] isDelivered) {
        for (Watch.Message next = poll(node, watch, isDelivered); next != null; next = poll(node, watch, isDelivered)) {
            isDelivered[0] |= next instanceof Watch.Changes;
        }
    }

    private static Watch.@Nullable Message poll(SimulatedNode node, Watch watch, boolean[] isDelivered) {
        return watch.poll(() -> node.client().execute(() -> read(node, watch, isDelivered)));
    }
}
