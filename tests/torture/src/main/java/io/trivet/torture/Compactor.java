package io.trivet.torture;

import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.history.History;
import io.trivet.torture.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/** Compacts with etcd's API, as a Kubernetes API server does, but never past a watcher. Safe for use by many threads. */
final class Compactor {

    private static final int LONGEST_PAUSE_MILLIS = 1_000;
    private static final String COMPACTED = "required revision has been compacted";

    private final List<KvClient> nodes;
    private final List<Watcher> watchers;
    private final History history;
    private final Random random;
    private final LongAdder compactions = new LongAdder();

    Compactor(List<KvClient> nodes, List<Watcher> watchers, History history, Random random) {
        this.nodes = nodes;
        this.watchers = watchers;
        this.history = history;
        this.random = random;
    }

    /** The number of acknowledged compactions. */
    long compactions() {
        return compactions.sum();
    }

    /** Repeatedly compacts up to the revision that all watchers have received. */
    void run(BooleanSupplier stopped) {
        while (!stopped.getAsBoolean()) {
            long revision = watched();
            if (revision > 1) {
                compact(revision);
            }
            Poll.pause(Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MILLIS)));
        }
    }

    /** Waits until the watchers have received a revision, and then until it is compacted. */
    void compactUpTo(long revision) {
        awaitWatchers(revision);
        Poll.until("revision " + revision + " is compacted", Operator.TIMEOUT, () -> compact(revision));
    }

    void awaitWatchers(long revision) {
        Poll.until("all watches have revision " + revision, Operator.TIMEOUT, () -> watched() >= revision);
    }

    private long watched() {
        return watchers.stream().mapToLong(Watcher::position).min().orElse(0);
    }

    /** Returns whether the revision is compacted now. */
    private boolean compact(long revision) {
        history.compacting(revision);
        Reply reply = nodes.get(random.nextInt(nodes.size())).post("/v3/kv/compaction", Map.of("revision", revision));
        if (reply.ok()) {
            compactions.increment();
        } else if (reply instanceof Reply.Response response && response.status() < 500) {
            if (response.text().contains(COMPACTED)) {
                return true;
            }
            history.complain("a compaction was refused", "up to " + revision + ": " + response.text());
        }
        return reply.ok();
    }
}
