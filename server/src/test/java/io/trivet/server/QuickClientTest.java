package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.RawHttp.Answer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that send the next request at once, through each of three nodes. */
class QuickClientTest {
    private static final int ROUNDS = 40;

    @AutoClose
    private static TestCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = new TestCluster(folder);
    }

    @Test
    @Tag("gate")
    void when_aPutIsSentRightBehindAWatch_then_theWatchTellsIt() throws Exception {
        for (int node = 0; node < TestCluster.MEMBERS; node++) {
            try (RawGrpc client = new RawGrpc(cluster.port(node))) {
                for (int i = 0; i < ROUNDS; i++) {
                    ByteString key = ByteString.copyFromUtf8("watched/" + node + "/" + i);
                    int watch = client.begin(RawGrpc.WATCH);
                    client.send(watch, request(key));
                    assertEquals(key, putAndWatch(client, watch, key));
                }
            }
        }
    }

    /** The second watch waits until the first has begun. */
    @Test
    @Tag("gate")
    void when_aPutIsSentRightBehindTwoWatches_then_theSecondTellsIt() throws Exception {
        for (int node = 0; node < TestCluster.MEMBERS; node++) {
            try (RawGrpc client = new RawGrpc(cluster.port(node))) {
                for (int i = 0; i < ROUNDS; i++) {
                    ByteString key = ByteString.copyFromUtf8("second/" + node + "/" + i);
                    put(
                            client,
                            ByteString.copyFromUtf8("before")); // of which a follower learns late that it is committed
                    int watch = client.begin(RawGrpc.WATCH);
                    client.send(watch, request(ByteString.copyFromUtf8("first")));
                    client.send(watch, request(key));
                    assertEquals(key, putAndWatch(client, watch, key));
                }
            }
        }
    }

    /** Puts a key without waiting for anything, and returns the key of the first event that a watch tells. */
    private static ByteString putAndWatch(RawGrpc client, int watch, ByteString key) throws IOException {
        int put = beginPut(client, key);
        while (true) {
            RawGrpc.Received next = client.next();
            if (next.stream() == watch) {
                WatchResponse told = next.as(WatchResponse.parser());
                if (told.getEventsCount() > 0) {
                    return told.getEvents(0).getKv().getKey();
                }
            } else if (next.stream() == put
                    && next.message() == null
                    && !next.end().equals("0 ")) { // a busy machine may have elected a leader
                put = beginPut(client, key);
            }
        }
    }

    private static int beginPut(RawGrpc client, ByteString key) throws IOException {
        return client.request(RawGrpc.PUT, PutRequest.newBuilder().setKey(key).build());
    }

    private static WatchRequest request(ByteString key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
                .build();
    }

    @Test
    @Tag("gate")
    void when_aNodeHasAcknowledgedAPut_then_itsStaleReadsHaveIt() throws Exception {
        for (int node = 0; node < TestCluster.MEMBERS; node++) {
            try (RawGrpc client = new RawGrpc(cluster.port(node))) {
                for (int i = 0; i < ROUNDS; i++) {
                    ByteString key = ByteString.copyFromUtf8("stale/" + node + "/" + i);
                    long put = put(client, key);
                    RangeRequest get = RangeRequest.newBuilder()
                            .setKey(key)
                            .setSerializable(true)
                            .build();
                    RangeResponse found = client.call(RawGrpc.RANGE, get, RangeResponse.parser());
                    assertEquals(1, found.getKvsCount(), "node " + node + ", round " + i);
                    assertEquals(put, found.getKvs(0).getModRevision());
                }
            }
            for (int i = 0; i < ROUNDS; i++) {
                String target = "/v1/kv/stale/" + node + "/json/" + i;
                assertEquals(201, cluster.ask(node, "PUT", target, "x").status());
                Answer found = cluster.ask(node, "GET", target + "?consistency=stale", "");
                assertEquals(200, found.status(), "node " + node + ", round " + i);
            }
        }
    }

    @Test
    void when_theTimeOfACallIsUp_then_itIsNotSaidThatThereIsNoLeader() throws Exception {
        for (int node = 0; node < TestCluster.MEMBERS; node++) {
            try (RawGrpc client = new RawGrpc(cluster.port(node))) {
                for (int i = 0; i < ROUNDS; i++) {
                    int get = client.request(
                            RawGrpc.RANGE,
                            RangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("k"))
                                    .build(),
                            "grpc-timeout",
                            "1n");
                    RawGrpc.Received answer = client.next(get);
                    if (answer.message() == null) { // it may have been in time
                        assertEquals("14 etcdserver: request timed out", answer.end());
                    }
                }
            }
        }
    }

    /** Returns the revision. */
    private static long put(RawGrpc client, ByteString key) throws IOException {
        PutRequest put = PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8("x"))
                .build();
        return client.put(put);
    }
}
