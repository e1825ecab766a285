package io.trivet.bench.crowd;

import static io.trivet.bench.crowd.Keys.POD;
import static io.trivet.bench.crowd.SingleNode.assertServes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.trivet.etcd.KeyValue;
import io.trivet.testing.RawHttp2.Frame;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Honest clients transfer more at once than a node has memory for, or than their link carries. That only makes it slower. */
@Isolated
@Tag("release:limits")
class OverloadIT {

    /** A sort keeps the keys, so they make up most of each record. */
    @Test
    void when_manyClientsSortALongList_then_allAreServed() {
        assertServes(crowd -> {
            Keys keys = new Keys(crowd, "long-name-".repeat(20));
            keys.fill(40_000, 100);
            crowd.run(12, i -> {
                List<KeyValue> list = keys.list(crowd.connect(), "sort_target: MOD sort_order: ASCEND")
                        .getKvsList();
                assertEquals(40_000, list.size());
                assertTrue(IntStream.range(1, list.size())
                        .allMatch(at -> list.get(at - 1).getModRevision()
                                <= list.get(at).getModRevision()));
            });
        });
    }

    @Test
    void when_largePutsShareASlowLink_then_allAreApplied() {
        assertServes(crowd -> {
            Keys keys = new Keys(crowd, "uploads");
            Crowd.awaitAll("puts", putAtOnce(keys, crowd.connect(crowd.link(4).address()), 24, 1_000_000));
            assertEquals(24, keys.count());
        });
    }

    @Test
    void when_aClientSendsThousandsOfPutsAtOnce_then_allAreApplied_andAnotherGetsWatchesAndLocks() {
        assertServes(crowd -> {
            Keys keys = new Keys(crowd, "burst");
            Keys other = new Keys(crowd, "other");
            List<CompletableFuture<Message>> puts = putAtOnce(keys, keys.channel, 2_500, 100_000);
            do {
                EtcdWatcher.open(crowd, 1, i -> other.channel, other.watchRequest(""), 1)
                        .forEach(EtcdWatcher::cancel);
                other.lockAndRelease("lock");
            } while (!puts.stream().allMatch(CompletableFuture::isDone));
            Crowd.awaitAll("puts", puts);
            assertEquals(2_500, keys.count());
        });
    }

    @Test
    void when_streamsWithSmallWindowsShareASlowLink_then_eachReceivesItsEvent() {
        assertServes(crowd -> {
            Keys keys = new Keys(crowd, "windows");
            int eventBytes = 120_000;
            try (RawCalls client = new RawCalls(crowd.link(3.2).address())) {
                Map<Integer, Integer> missing = new HashMap<>();
                while (missing.size() < 300) {
                    missing.put(client.start("Watch", keys.watchRequest("")), eventBytes);
                    client.receive(1);
                }
                keys.put("value", eventBytes);
                while (!missing.isEmpty()) {
                    Frame data = client.nextData(1);
                    int bytes = data.payload().length;
                    if (bytes > 0) {
                        client.http2.openWindow(data.stream(), bytes);
                    }
                    missing.computeIfPresent(data.stream(), (stream, rest) -> rest > bytes ? rest - bytes : null);
                }
            }
        });
    }

    @Test
    void when_anEventInTransitIsCompacted_then_itArrivesWhole() {
        assertServes(crowd -> {
            Keys keys = new Keys(crowd, "deleted");
            keys.fill(2_000, POD);
            SlowLink link = crowd.link(10);
            List<EtcdWatcher> watcher = EtcdWatcher.open(
                    crowd, 1, i -> crowd.connect(link.address()), keys.watchRequest("prev_kv: true"), 2_000L * POD);
            keys.deleteAll();
            link.awaitTraffic(500_000);
            long later = new Keys(crowd, "other").put("value", 1);
            crowd.call(keys.channel, "Compact", "physical: true revision: " + later);
            EtcdWatcher.awaitEvents(watcher);
        });
    }

    private static List<CompletableFuture<Message>> putAtOnce(Keys keys, ManagedChannel channel, int count, int bytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> Crowd.attempt(
                        channel, "Put", keys.putRequest("key" + i, bytes).build()))
                .toList();
    }
}
