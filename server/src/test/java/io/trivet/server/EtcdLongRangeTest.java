package io.trivet.server;

import static io.trivet.server.RawGrpc.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.trivet.etcd.CompactionRequest;
import io.trivet.etcd.CompactionResponse;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.RangeStreamResponse;
import io.trivet.server.RawGrpc.Received;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ranges that a node does not hold in memory, over both forms of etcd's API. */
class EtcdLongRangeTest {
    private static final String RANGE_STREAM = "/etcdserverpb.KV/RangeStream";
    private static final String ROOT = "root-token-for-long-ranges";
    private static final int RECORDS = 4;
    private static final int BYTES = 1_000_000;
    private static final int QUIET = 200;

    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("long/"))
            .setRangeEnd(ByteString.copyFromUtf8("long0"))
            .build();

    @TempDir
    private static Path folder;

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.settled(folder, "limits.max_inflight_bytes=16MiB");
        write('a');
    }

    /** Puts all records, each with a value of its own. */
    private static long write(char first) throws IOException {
        long revision = 0;
        try (RawGrpc client = new RawGrpc(node.port())) {
            for (int i = 0; i < RECORDS; i++) {
                PutRequest put = putOf("long/" + i, value(first, i));
                revision = client.put(put);
            }
        }
        return revision;
    }

    private static String value(char first, int record) {
        return String.valueOf((char) (first + record)).repeat(BYTES - record);
    }

    private static void requireAll(char first, List<KeyValue> records) {
        assertEquals(
                IntStream.range(0, RECORDS).mapToObj(i -> value(first, i)).toList(),
                records.stream().map(one -> one.getValue().toStringUtf8()).toList());
    }

    @Test
    @Tag("gate")
    void when_aRangeIsLong_then_allFormsOfTheAnswerAreEqual() throws Exception {
        try (RawGrpc client = new RawGrpc(node.port())) {
            for (RangeRequest request : List.of(
                    ALL,
                    ALL.toBuilder().setLimit(3).build(),
                    ALL.toBuilder().setLimit(RECORDS).build(),
                    ALL.toBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND).build(),
                    ALL.toBuilder().setKeysOnly(true).build(),
                    ALL.toBuilder().setCountOnly(true).build())) {
                RangeResponse whole = client.call(RawGrpc.RANGE, request, RangeResponse.parser());
                assertEquals(RECORDS, whole.getCount());
                assertEquals(request.getLimit() == 3, whole.getMore());
                assertEquals(whole, merged(client, request));
                assertEquals(whole, inJson(request));
            }
            requireAll(
                    'a', client.call(RawGrpc.RANGE, ALL, RangeResponse.parser()).getKvsList());
        }
    }

    private static RangeResponse merged(RawGrpc client, RangeRequest request) throws IOException {
        return merged(client, client.request(RANGE_STREAM, request));
    }

    /** Merges the parts of an answer. Kubernetes takes one without records that says that there are more for an error. */
    private static RangeResponse merged(RawGrpc client, int call) throws IOException {
        RangeResponse.Builder merged = RangeResponse.newBuilder();
        Received next = client.next(call);
        while (next.message() != null) {
            assertFalse(merged.hasHeader(), "the header comes with the last part");
            RangeResponse part = next.as(RangeStreamResponse.parser()).getRangeResponse();
            assertTrue(part.getKvsCount() > 0 || !part.getMore());
            merged.mergeFrom(part);
            next = client.next(call);
        }
        assertEquals("0 ", next.end());
        return merged.build();
    }

    private static RangeResponse inJson(RangeRequest request) throws Exception {
        HttpResponse<String> answer =
                node.send("POST", "/v3/kv/range", JsonFormat.printer().print(request));
        assertEquals(200, answer.statusCode(), answer.body());
        RangeResponse.Builder parsed = RangeResponse.newBuilder();
        JsonFormat.parser().merge(answer.body(), parsed);
        return parsed.build();
    }

    @Test
    @Tag("gate")
    void when_thePastIsForgottenWhileAnAnswerIsSent_then_itIsWholeAllTheSame() throws Exception {
        long before = write('a');
        try (RawGrpc slow = new RawGrpc(node.port());
                RawGrpc other = new RawGrpc(node.port())) {
            int range = slow.request(RawGrpc.RANGE, ALL);
            slow.awaitBeginning(range);
            int parts = other.request(RANGE_STREAM, ALL);
            other.awaitBeginning(parts);
            long after = write('A');
            try (RawGrpc third = new RawGrpc(node.port())) {
                CompactionRequest compact =
                        CompactionRequest.newBuilder().setRevision(after).build();
                third.call("/etcdserverpb.KV/Compact", compact, CompactionResponse.parser());
                int past = third.request(
                        RawGrpc.RANGE, ALL.toBuilder().setRevision(before).build());
                assertTrue(third.next(past).end().startsWith("11 "), "the past is not forgotten");
            }
            requireAll('a', slow.next(range).as(RangeResponse.parser()).getKvsList());
            assertEquals("0 ", slow.next(range).end());
            requireAll('a', merged(other, parts).getKvsList());
        } finally {
            write('a');
        }
    }

    @Test
    void when_theTokenEndsWhileAnAnswerIsSent_then_itIsCutOff() throws Exception {
        String[] root = {"Authorization", "Bearer " + ROOT};
        try (TestNode guarded = TestNode.ready(folder.resolve("guarded"), "auth.root_token=" + ROOT)) {
            for (int i = 0; i < RECORDS; i++) {
                guarded.send("PUT", "/v1/kv/long/" + i, value('a', i), root);
            }
            String allow = "{\"name\":\"t\",\"allow\":[{\"access\":\"read\",\"prefix\":\"\"}]}";
            JsonNode made = new ObjectMapper()
                    .readTree(
                            guarded.send("POST", "/v1/auth/tokens", allow, root).body());
            try (RawGrpc client = new RawGrpc(guarded.port())) {
                int range =
                        client.begin(RawGrpc.RANGE, "token", made.get("token").textValue());
                client.send(range, ALL);
                client.end(range);
                client.awaitBeginning(range);
                guarded.send("DELETE", "/v1/auth/tokens/" + made.get("id").textValue(), null, root);
                assertEquals("RST_STREAM 2", client.next(range).end());
            }
        }
    }

    /** The last call is read at once: the node may reset any that has stalled for 2 s. */
    @Test
    @Tag("release:etcd")
    void when_hundredsOfCallsAreNotRead_then_othersGetTheirAnswers_alsoOnTheSameConnection() throws Exception {
        try (RawGrpc quiet = new RawGrpc(node.port());
                RawGrpc other = new RawGrpc(node.port())) {
            int last = quiet.request(RawGrpc.RANGE, ALL);
            for (int i = 1; i < QUIET; i++) {
                quiet.leaveUnread(last);
                last = quiet.request(RawGrpc.RANGE, ALL);
            }
            quiet.awaitBeginning(1);
            FutureTask<RangeResponse> ofOther =
                    new FutureTask<>(() -> other.call(RawGrpc.RANGE, ALL, RangeResponse.parser()));
            new Thread(ofOther).start();
            requireAll('a', quiet.next(last).as(RangeResponse.parser()).getKvsList());
            requireAll('a', ofOther.get().getKvsList());
        }
    }
}
