package io.trivet.server;

import static io.trivet.server.RawGrpc.watchOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.trivet.etcd.AuthRoleAddRequest;
import io.trivet.etcd.AuthRoleAddResponse;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.DeleteRangeResponse;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.TxnResponse;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What etcd's clients get where Trivet has a limit that etcd has not. */
@Tag("release:etcd")
class EtcdLimitsClusterTest {
    private static final int MAX_WATCHES = 20;

    /** More than one revision can delete. */
    private static final int RECORDS = 110_000;

    private static final int FIRST = 1_000_000;

    @AutoClose
    private static TestCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = new TestCluster(folder, null, "limits.max_watches=" + MAX_WATCHES, "http.max_connections=10");
    }

    @Test
    void when_aNodeHasNoRoomForAWatch_then_theClientIsSentToTheNextNode() throws Exception {
        WatchRequest watch = watchOf("watched");
        try (RawGrpc client = new RawGrpc(cluster.port(0))) {
            int call = client.begin(RawGrpc.WATCH);
            for (int i = 0; i < MAX_WATCHES; i++) { // more than the node has connections
                client.send(call, watch);
                assertFalse(client.next(call).as(WatchResponse.parser()).getCanceled());
            }
            client.send(call, watch);
            assertEquals("14 etcdserver: too many requests", client.next(call).end());
        }
    }

    @Test
    void when_theClientOfALargeDeletionHasLeft_then_itIsDoneToItsEnd() throws Exception {
        try (RawGrpc client = new RawGrpc(cluster.port(1))) {
            fill(client, "left/");
            client.next(delete(client, "left/", "1m")); // it has a millisecond, and is told that this is over
        }
        try (RawGrpc client = new RawGrpc(cluster.port(2))) {
            Poll.until(() -> keys(client, "left/", 1).isEmpty());
        }
    }

    @Test
    void when_leadersChangeAndRecordsAreWrittenDuringALargeDeletion_then_exactlyTheOldOnesGo() throws Exception {
        int attempt = 0;
        while (!disturbDeletion("busy" + attempt + "/")) {
            assertTrue(++attempt < 5, "each deletion has ended before it was disturbed");
        }
    }

    /** Returns whether the deletion was still under way behind the writes and a change of the leader. */
    private static boolean disturbDeletion(String prefix) throws Exception {
        try (RawGrpc client = new RawGrpc(cluster.port(1));
                RawGrpc other = new RawGrpc(cluster.port(2))) {
            fill(client, prefix);
            int watch = other.begin(RawGrpc.WATCH);
            other.send(watch, watchOf(prefix + FIRST));
            other.next(watch);
            int call = delete(client, prefix, "1M");
            other.next(watch);

            Set<String> written = new TreeSet<>(List.of(prefix + FIRST));
            IntStream.range(0, 300).forEach(i -> written.add(prefix + (FIRST + RECORDS - 7 * i) + "+"));
            transact(other, List.copyOf(written));
            for (int i = 0; i < 2; i++) { // one of them does not lead
                cluster.ask(i, "POST", "/v1/cluster/leader", "{\"to\":\"n" + i + "\"}");
            }
            String last = prefix + (FIRST + RECORDS / 2) + "+";
            written.add(last);
            long disturbed = other.put(put(last));

            DeleteRangeResponse deleted = client.next(call).as(DeleteRangeResponse.parser());
            assertEquals(RECORDS, deleted.getDeleted());
            assertEquals(written, keys(other, prefix, 1_000));
            return deleted.getHeader().getRevision() > disturbed;
        }
    }

    /** Each change is a log entry, and so is each attempt that another change has overtaken. */
    @Test
    void when_manyRolesAreAddedAtOnce_then_noneIsDecidedTwice() throws Exception {
        int roles = 100;
        long before = committed();
        try (RawGrpc client = new RawGrpc(cluster.port(0))) {
            int[] calls = new int[roles];
            for (int i = 0; i < roles; i++) {
                calls[i] = client.begin("/etcdserverpb.Auth/RoleAdd");
                client.send(
                        calls[i],
                        AuthRoleAddRequest.newBuilder().setName("role" + i).build());
                client.end(calls[i]);
            }
            for (int call : calls) {
                client.next(call).as(AuthRoleAddResponse.parser());
            }
        }
        long entries = committed() - before;
        assertTrue(entries < 2 * roles, entries + " entries");
    }

    private static long committed() throws Exception {
        String text = cluster.ask(0, "GET", "/v1/cluster", "").text();
        JsonNode status = new ObjectMapper().readTree(text.substring(text.indexOf('{')));
        return status.findValues("committed_index").stream()
                .mapToLong(JsonNode::asLong)
                .max()
                .orElseThrow();
    }

    private static void fill(RawGrpc client, String prefix) throws IOException {
        for (int from = FIRST; from < FIRST + RECORDS; from += 1_000) {
            transact(
                    client,
                    IntStream.range(from, from + 1_000)
                            .mapToObj(i -> prefix + i)
                            .toList());
        }
    }

    private static void transact(RawGrpc client, List<String> keys) throws IOException {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        keys.forEach(key -> puts.addSuccess(RequestOp.newBuilder().setRequestPut(put(key))));
        client.call("/etcdserverpb.KV/Txn", puts.build(), TxnResponse.parser());
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(bytes(key)).build();
    }

    private static int delete(RawGrpc client, String prefix, String timeout) throws IOException {
        return client.request(
                RawGrpc.DELETE,
                DeleteRangeRequest.newBuilder()
                        .setKey(bytes(prefix))
                        .setRangeEnd(end(prefix))
                        .build(),
                "grpc-timeout",
                timeout);
    }

    private static Set<String> keys(RawGrpc client, String prefix, int limit) throws IOException {
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(bytes(prefix))
                .setRangeEnd(end(prefix))
                .setLimit(limit)
                .build();
        return client.call(RawGrpc.RANGE, range, RangeResponse.parser()).getKvsList().stream()
                .map(record -> record.getKey().toStringUtf8())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static ByteString end(String prefix) {
        return bytes(prefix.replace('/', '0'));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
