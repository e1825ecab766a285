package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.trivet.etcd.Compare;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.TxnResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd counts the longest list of each level of a transaction. */
class EtcdTransactionSizeTest {
    private static final String TXN = "/etcdserverpb.KV/Txn";
    private static final String TOO_MANY = "3 etcdserver: too many operations in txn request";
    private static final Compare ABSENT =
            Compare.newBuilder().setKey(ByteString.copyFromUtf8("absent")).build();

    /** The largest transactions take seconds of CPU time, so they get the longest timeout, and their client outlasts that. */
    private static final String[] HIGHEST = {"limits.max_operations=100000", "limits.default_timeout=60s"};

    private static final Duration CLIENT_TIMEOUT = Duration.ofMinutes(3);

    private static List<RequestOp> puts(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> RequestOp.newBuilder()
                        .setRequestPut(RawGrpc.putOf(prefix + i, ""))
                        .build())
                .toList();
    }

    private static List<String> jsonPuts(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{\"op\":\"put\",\"key\":\"v1/" + i + "\",\"value\":\"\"}")
                .toList();
    }

    /** Has three lists of this length. */
    private static TxnRequest flat(String prefix, int count) {
        return TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(count, ABSENT))
                .addAllSuccess(puts(prefix, count))
                .addAllFailure(puts(prefix, count))
                .build();
    }

    private static TxnRequest nested(int batches, int each) {
        TxnRequest.Builder all = TxnRequest.newBuilder();
        IntStream.range(0, batches).forEach(i -> all.addSuccessBuilder().setRequestTxn(flat(i + "/", each)));
        return all.build();
    }

    private static int results(RawGrpc client, TxnRequest transaction) throws IOException {
        return client.call(TXN, transaction, TxnResponse.parser()).getResponsesCount();
    }

    private static String refusal(RawGrpc client, TxnRequest transaction) throws IOException {
        return client.next(client.request(TXN, transaction)).end();
    }

    @Test
    void when_listsAreNested_then_theLongestOfEachLevelCounts(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.settled(folder, "limits.max_operations=60");
                RawGrpc client = new RawGrpc(node.port())) {
            assertEquals(60, results(client, flat("", 60)));
            assertEquals(40, results(client, nested(40, 20)));
            assertEquals(TOO_MANY, refusal(client, flat("", 61)));
            assertEquals(TOO_MANY, refusal(client, nested(40, 21)));
        }
    }

    @Test
    @Tag("release:limits")
    void when_theLimitIsAtItsHighest_then_bothApisTakeSuchATransaction(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.settled(folder, HIGHEST);
                RawGrpc client = new RawGrpc(node.port(), CLIENT_TIMEOUT)) {
            assertEquals(100_000, results(client, flat("", 100_000)));

            TxnRequest.Builder mixed = TxnRequest.newBuilder().addAllSuccess(puts("new/", 50_000));
            IntStream.range(0, 50_000)
                    .forEach(i -> mixed.addSuccessBuilder()
                            .setRequestDeleteRange(
                                    DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("" + i))));
            assertEquals(100_000, results(client, mixed.build()));

            assertEquals(200, node.status("POST", "/v1/txn", "{\"then\":" + jsonPuts(100_000) + "}"));
            assertEquals(
                    "200000",
                    node.send("GET", "/v1/kv?count_only=true", null)
                            .body()
                            .replaceAll("(?s).*\"count\":(\\d+).*", "$1"));
        }
    }

    /** A hash set would compare each key with all others. */
    @Test
    @Tag("release:limits")
    void when_allKeysHaveTheSameHash_then_bothApisTakeTheTransaction(@TempDir Path folder) throws Exception {
        List<String> keys = IntStream.range(1 << 17, (1 << 17) + 100_000)
                .mapToObj(Integer::toBinaryString)
                .toList();
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        keys.forEach(key -> puts.addSuccessBuilder()
                .setRequestPut(RawGrpc.putOf(key.replace("0", "Aa").replace("1", "BB"), "")));
        List<String> json = keys.stream() // a ByteBuffer's hash begins at its end
                .map(key -> key.replace("0", "aA").replace("1", "BB"))
                .map(key -> "{\"op\":\"put\",\"key\":\"" + key + "\",\"value\":\"\"}")
                .toList();
        try (TestNode node = TestNode.settled(folder, HIGHEST);
                RawGrpc client = new RawGrpc(node.port(), CLIENT_TIMEOUT)) {
            assertEquals(100_000, results(client, puts.build()));
            assertEquals(200, node.status("POST", "/v1/txn", "{\"then\":" + json + "}"));
        }
    }

    @Test
    void when_onlyOneTransactionFitsTheHeap_then_severalTakeTurns(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.withHeapShare(folder, 64 << 20);
                RawGrpc client = new RawGrpc(node.port())) {
            List<Integer> streams = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                streams.add(client.request(TXN, nested(40, 50)));
            }
            assertEquals(200, node.status("POST", "/v1/txn", "{\"then\":" + jsonPuts(1_000) + "}"));
            for (int stream : streams) {
                assertEquals(40, client.next(stream).as(TxnResponse.parser()).getResponsesCount());
            }
        }
    }

    @Test
    void when_nestedListsTogetherWouldFillTheHeap_then_theyAreRefused(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.withHeapShare(folder, 64 << 20);
                RawGrpc client = new RawGrpc(node.port())) {
            assertEquals("3 etcdserver: request is too large", refusal(client, nested(150, 150)));
        }
    }
}
