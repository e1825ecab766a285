package io.trivet.simulation.scenario;

import static io.trivet.simulation.scenario.Requests.bytes;
import static io.trivet.simulation.scenario.Requests.put;

import io.trivet.server.service.KvRead;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.WaitingClient;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.torture.multikey.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads that wait for a change: none misses one, after any fault. */
public final class Waits implements Scenario {
    private static final String KEY = "wait/key";
    private static final byte[] BYTES = bytes(KEY);
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);

    /** How long a read may still wait after a change, while nothing fails. */
    private static final Duration MAX_DELAY = Duration.ofMillis(500);

    private final List<CompletableFuture<KvRead>> last = new ArrayList<>();

    @Override
    public void step(Run run, Random random) {
        int node = random.nextInt(run.cluster().size());
        if (random.nextBoolean()) {
            change(run, node);
        } else {
            await(run, node, Duration.ofMillis(random.nextInt(2_000)));
        }
    }

    private static CompletableFuture<Void> change(Run run, int node) {
        long sent = run.now();
        String value = run.name("wait");
        return run.once("put of " + KEY, node, put(KEY, value), null)
                .thenAccept(outcome -> run.recordResponse(node, new Call.Put(KEY, value), outcome.revision(), sent));
    }

    /** Waits until the record is newer than the one that the node has now. */
    private static CompletableFuture<KvRead> await(Run run, int node, Duration waitTimeout) {
        return run.call("wait for " + KEY, node, at -> {
            long known = revision(at.store().read(BYTES).record());
            return at.waits()
                    .read(
                            BYTES,
                            ReadOptions.linearizable(Duration.ofSeconds(1)),
                            read -> revision(read.record()) <= known,
                            waitTimeout,
                            new WaitingClient(new CompletableFuture<>(), () -> true, () -> true),
                            at.client());
        });
    }

    private static long revision(@Nullable KeyRecord record) {
        return record == null ? 0 : record.modRevision();
    }

    @Override
    public void recovered(Run run) {
        for (int node = 0; node < run.cluster().size(); node++) {
            last.add(await(run, node, WAIT_TIMEOUT));
        }
        Runnable check = () -> last.stream()
                .filter(wait -> !wait.isDone())
                .forEach(wait -> run.complain("a read still waits long after the change of " + KEY));
        long latest = MAX_DELAY.toNanos();
        run.loop().after(latest, () -> change(run, 0).thenRun(() -> run.loop().after(latest, check)));
    }
}
