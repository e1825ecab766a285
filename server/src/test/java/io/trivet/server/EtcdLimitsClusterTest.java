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

    /** More than a transaction can hold in memory. */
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
    void when_aLargeRangeIsDeleted_then_readersAndWatchesOfBothApisSeeOneRevision() throws Exception {
        try (RawGrpc client = new RawGrpc(cluster.port(1));
                RawGrpc other = new RawGrpc(cluster.port(2))) {
            fill(client, "large/");
            int live = watch(other, "large/", 0);
            long before = other.put(put("other"));

            int call = client.request(RawGrpc.DELETE, deletion("large/").build());
            Poll.until(() -> {
                long count = count(other, "large/", 0);
                assertTrue(count == RECORDS || count == 0, count + " records");
                return count == 0;
            });

            DeleteRangeResponse deleted = client.next(call).as(DeleteRangeResponse.parser());
            assertEquals(RECORDS, deleted.getDeleted());
            assertEquals(before + 1, deleted.getHeader().getRevision());
            assertEquals(RECORDS, count(client, "large/", before));
            requireAllDeleted(other.next(live).as(WatchResponse.parser()), before + 1);
            requireAllDeleted(client.next(watch(client, "large/", before)).as(WatchResponse.parser()), before + 1);
            String events = cluster.ask(
                            0, "GET", "/v1/watch?prefix=large/&from=" + before + "&until=" + (before + 1), "")
                    .text();
            assertEquals(RECORDS, events.split("\"delete\"", -1).length - 1);
        }
    }

    private static void requireAllDeleted(WatchResponse message, long revision) {
        assertEquals(RECORDS, message.getEventsCount());
        message.getEventsList()
                .forEach(event -> assertEquals(revision, event.getKv().getModRevision()));
    }

    @Test
    void when_aTransactionDeletesALargeRange_then_itsOtherOperationsSeeThat() throws Exception {
        try (RawGrpc client = new RawGrpc(cluster.port(1))) {
            fill(client, "both/");
            long before = client.put(put("other"));

            TxnResponse done = client.call(
                    "/etcdserverpb.KV/Txn",
                    TxnRequest.newBuilder()
                            .addSuccess(RequestOp.newBuilder()
                                    .setRequestDeleteRange(deletion("both/").setPrevKv(true)))
                            .addSuccess(RequestOp.newBuilder().setRequestPut(put("other")))
                            .addSuccess(RequestOp.newBuilder().setRequestRange(counting("both/", 0)))
                            .build(),
                    TxnResponse.parser());

            assertEquals(before + 1, done.getHeader().getRevision());
            assertEquals(RECORDS, done.getResponses(0).getResponseDeleteRange().getPrevKvsCount());
            assertEquals(0, done.getResponses(2).getResponseRange().getCount());
        }
    }

    @Test
    void when_theDeletedRecordsDoNotFitIntoTheResponse_then_theRefusalNamesTheWayOn() throws Exception {
        try (RawGrpc client = new RawGrpc(cluster.port(1))) {
            for (int i = 0; i < 17; i++) {
                client.put(RawGrpc.putOf("long/" + i, "x".repeat(1 << 20)));
            }
            String refusal = client.next(client.request(
                            RawGrpc.DELETE, deletion("long/").setPrevKv(true).build()))
                    .end();
            assertTrue(refusal.contains("delete without prev_kv"), refusal);
            assertEquals(17, count(client, "long/", 0));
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

    private static DeleteRangeRequest.Builder deletion(String prefix) {
        return DeleteRangeRequest.newBuilder().setKey(bytes(prefix)).setRangeEnd(end(prefix));
    }

    private static int watch(RawGrpc client, String prefix, long from) throws IOException {
        WatchRequest.Builder watch = watchOf(prefix).toBuilder();
        watch.getCreateRequestBuilder().setRangeEnd(end(prefix)).setStartRevision(from);
        int call = client.begin(RawGrpc.WATCH);
        client.send(call, watch.build());
        client.next(call);
        return call;
    }

    private static RangeRequest counting(String prefix, long revision) {
        return RangeRequest.newBuilder()
                .setKey(bytes(prefix))
                .setRangeEnd(end(prefix))
                .setRevision(revision)
                .setCountOnly(true)
                .setSerializable(revision == 0)
                .build();
    }

    private static long count(RawGrpc client, String prefix, long revision) throws IOException {
        return client.call(RawGrpc.RANGE, counting(prefix, revision), RangeResponse.parser())
                .getCount();
    }

    private static ByteString end(String prefix) {
        return bytes(prefix.replace('/', '0'));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
