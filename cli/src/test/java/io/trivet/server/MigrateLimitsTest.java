package io.trivet.server;

import io.trivet.etcd.KeyValue;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.WatchResponse;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster's limits apply to what etcd has now. Its keys have up to 100 bytes here. */
@Tag("release:etcd")
class MigrateLimitsTest {
    private static final String LARGE = "x".repeat(1_400_000);

    private Move move;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        move = new Move(folder);
        Move.call(move.etcd, "lease/grant", "{'ID':7,'TTL':600}");
        // The node in etcd's place has the cluster's limit for a lease, so the relay attaches the large records.
        move.toEtcd.onResponse("Range", RangeResponse.getDefaultInstance(), response -> {
            RangeResponse.Builder page = response.toBuilder();
            page.getKvsBuilderList().forEach(MigrateLimitsTest::attach);
            return page.build();
        });
        move.toEtcd.onResponse("Watch", WatchResponse.getDefaultInstance(), response -> {
            WatchResponse.Builder changes = response.toBuilder();
            changes.getEventsBuilderList().forEach(event -> attach(event.getKvBuilder()));
            return changes.build();
        });
    }

    private static void attach(KeyValue.Builder record) {
        if (record.getValue().size() == LARGE.length()) {
            record.setLease(7);
        }
    }

    @AfterEach
    void stop() {
        move.close();
    }

    private void putLeased(String prefix, int keys) {
        for (int i = 0; i < keys; i++) {
            move.put(prefix + i, LARGE);
        }
    }

    private void delete(String prefix) {
        move.etcd.send("DELETE", "/v1/kv?prefix=" + prefix, null);
    }

    @Test
    void when_aLeaseWasTooFull_then_itStopsTheCopyOnlyWhileItIs() throws Exception {
        Move.Run following = move.follow();
        putLeased("z", 50);
        following.exits(9, "the lease 7");
        delete("z1");
        delete("z2");
        move.finish().exits(0, "finished: ");
    }

    @Test
    void when_aLeaseHasOtherRecordsThanInTheCopy_then_theOldOnesDoNotCount() throws Exception {
        putLeased("z", 25);
        move.follow().stop();
        delete("z");
        putLeased("a", 25);
        String revision = Move.call(move.etcd, "kv/range", "{'key':'AA=='}")
                .at("/header/revision")
                .asText();
        Move.call(move.etcd, "kv/compaction", "{'revision':" + revision + "}");
        move.finish().exits(0, "finished: ");
    }

    @Test
    void when_keysHaveTheGreatestLength_then_pagesGoOnAfterThem() throws Exception {
        for (int i = 100; i < 140; i++) {
            move.put(i + "x".repeat(97), "v".repeat(100_000));
        }
        move.follow();
        Poll.until(move::isEqual);
        move.finishEqual();
    }
}
