package io.trivet.bench.crowd;

import static io.trivet.bench.crowd.SingleNode.assertServes;
import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The default heap holds as many watches as {@code limits.max_watches} allows, each with a stream of its own. */
@Isolated
@Tag("release:limits")
class ManyStreamsIT {
    private static final int STREAMS_PER_CONNECTION = 1_000;
    private static final int EVENT_BYTES = 100;

    @ParameterizedTest
    @ValueSource(ints = {30_000, 50_000})
    void when_eachWatchHasAStream_then_allReceiveAnEvent_andFreeLocksAreGranted(int count) {
        assertServes(crowd -> {
            Keys keys = new Keys(crowd, "watched");
            List<EtcdWatcher> watchers = watch(crowd, keys, count);
            new Keys(crowd, "locks").lockAndRelease("etcd");
            if (Subject.selected().hasHttpApi()) {
                Http http = new Http(crowd);
                http.send("POST", "/v1/locks/now", bytes("{\"ttl\":\"60s\"}"), 200, 0);
                http.send("POST", "/v1/locks/waiting", bytes("{\"ttl\":\"60s\",\"wait\":\"10s\"}"), 200, 0);
            }
            keys.put("value", EVENT_BYTES);
            EtcdWatcher.awaitEvents(watchers);
        });
    }

    @Test
    void when_aClientCancelsThousandsOfWatchesBesideMany_then_itKeepsItsConnection() {
        assertServes(crowd -> {
            watch(crowd, new Keys(crowd, "idle"), 25_000);
            Keys keys = new Keys(crowd, "watched");
            List<EtcdWatcher> lasting =
                    EtcdWatcher.open(crowd, 1, i -> keys.channel, keys.watchRequest(""), EVENT_BYTES);
            for (int cancelled = 0; cancelled < 20_000; cancelled += 100) {
                EtcdWatcher.open(crowd, 100, i -> keys.channel, keys.watchRequest(""), EVENT_BYTES)
                        .forEach(EtcdWatcher::cancel);
            }
            keys.put("value", EVENT_BYTES);
            EtcdWatcher.awaitEvents(lasting);
        });
    }

    private static List<EtcdWatcher> watch(Crowd crowd, Keys keys, int count) {
        List<EtcdWatcher> watchers = new ArrayList<>();
        while (watchers.size() < count) {
            ManagedChannel channel = crowd.connect();
            watchers.addAll(
                    EtcdWatcher.open(crowd, STREAMS_PER_CONNECTION, i -> channel, keys.watchRequest(""), EVENT_BYTES));
            assertEquals(0, crowd.refusals.get(), "refused among the first " + watchers.size() + " watches");
        }
        return watchers;
    }
}
