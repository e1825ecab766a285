package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.trivet.etcd.Compare;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.DeleteRangeResponse;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.LockRequest;
import io.trivet.etcd.LockResponse;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeRequest.SortOrder;
import io.trivet.etcd.RangeRequest.SortTarget;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.TxnResponse;
import io.trivet.testing.Poll;
import io.trivet.testing.Rounds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many clients queue for one of etcd's locks. {@code -Dtrivet.rounds} sets their number, and the log has the times. */
@Tag("gate")
class EtcdLockQueueTest {
    private static final String RANGE = "/etcdserverpb.KV/Range";
    private static final int CLIENTS = Rounds.count(200);

    /** How many clients arrive at once. */
    private static final int WAVE = 1_500;

    private static final RangeRequest QUEUE = RangeRequest.newBuilder()
            .setKey(text("lock/"))
            .setRangeEnd(text("lock0"))
            .build();

    /** One connection for each wave. */
    private final List<RawGrpc> waves = new ArrayList<>();

    @AutoClose
    private RawGrpc other;

    @AutoClose
    private TestNode node;

    private long begun;
    private long longestList;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        node = TestNode.settled(directory, "limits.max_waits=" + CLIENTS);
        other = new RawGrpc(node.port());
        begun = System.nanoTime();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RawGrpc wave : waves) {
            wave.close();
        }
    }

    @Test
    void when_manyCallLock_then_eachGetsItAloneInTheOrderOfCreation() throws Exception {
        LockRequest lock = LockRequest.newBuilder().setName(text("lock")).build();
        for (int arrived = 0; arrived < CLIENTS; ) {
            waves.add(new RawGrpc(node.port()));
            for (int end = Math.min(CLIENTS, arrived + WAVE); arrived < end; arrived++) {
                waves.getLast().request("/v3lockpb.Lock/Lock", lock);
            }
            int waiting = arrived - 1;
            Poll.until(() -> {
                listNothing();
                return node.metric("trivet_reads_waiting") == waiting;
            });
        }
        log("all wait");

        List<KeyValue> queue = new ArrayList<>();
        RangeResponse page;
        do {
            ByteString from =
                    queue.isEmpty() ? QUEUE.getKey() : queue.getLast().getKey().concat(text("\0"));
            page = range(QUEUE.toBuilder().setKey(from).setLimit(500).build());
            queue.addAll(page.getKvsList());
        } while (page.getMore());
        queue.sort(Comparator.comparingLong(KeyValue::getCreateRevision));
        assertEquals(CLIENTS, queue.size());

        long released = 0;
        for (int i = 0; i < CLIENTS; i++) {
            KeyValue next = queue.get(i);
            LockResponse held = nextMessage(waves.get(i / WAVE)).as(LockResponse.parser());
            assertEquals(next.getKey(), held.getKey());
            if (released > 0) {
                assertEquals(released, held.getHeader().getRevision(), "the revision that released the lock");
            }
            released = delete(next.getKey());
        }
        log("all had the lock");
    }

    /** Sends the requests of the Go client's {@code concurrency.Mutex}, without its watches. */
    @Test
    void when_manyQueueByThemselves_then_eachFindsTheOwnerAndItsPredecessor() throws Exception {
        List<KeyValue> queue = new ArrayList<>();
        for (int from = 0; from < CLIENTS; from += WAVE) {
            waves.add(new RawGrpc(node.port()));
            List<TxnRequest> joins = IntStream.range(from, Math.min(CLIENTS, from + WAVE))
                    .mapToObj(client -> join("lock/" + Integer.toHexString(Integer.reverse(client))))
                    .toList();
            List<TxnResponse> joined = callAll("/etcdserverpb.KV/Txn", joins, TxnResponse.parser());
            for (int i = 0; i < joins.size(); i++) {
                queue.add(KeyValue.newBuilder()
                        .setKey(joins.get(i).getCompare(0).getKey())
                        .setCreateRevision(joined.get(i).getHeader().getRevision())
                        .build());
            }
            queue.sort(Comparator.comparingLong(KeyValue::getCreateRevision));
            for (TxnResponse response : joined) {
                RangeResponse owner = response.getResponses(1).getResponseRange();
                assertEquals(queue.getFirst().getKey(), owner.getKvs(0).getKey());
                assertEquals(
                        response.getHeader().getRevision() - queue.getFirst().getCreateRevision() + 1,
                        owner.getCount());
            }

            int first = Math.max(1, from);
            List<RangeRequest> questions = queue.subList(first, queue.size()).stream()
                    .map(EtcdLockQueueTest::predecessor)
                    .toList();
            List<RangeResponse> found = callAll(RANGE, questions, RangeResponse.parser());
            for (int i = 0; i < found.size(); i++) {
                assertEquals(
                        queue.get(first + i - 1).getKey(),
                        found.get(i).getKvs(0).getKey());
            }
        }
        log("all wait");

        for (int i = 1; i < CLIENTS; i++) {
            delete(queue.get(i - 1).getKey());
            RangeResponse before = range(predecessor(queue.get(i)));
            assertEquals(List.of(), before.getKvsList());
            assertEquals(CLIENTS - i, before.getCount());
        }
        log("all had the lock");
    }

    private static TxnRequest join(String key) {
        RangeRequest.Builder owner =
                QUEUE.toBuilder().setLimit(1).setSortTarget(SortTarget.CREATE).setSortOrder(SortOrder.ASCEND);
        RequestOp getOwner = RequestOp.newBuilder().setRequestRange(owner).build();
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(text(key))
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setCreateRevision(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(RawGrpc.putOf(key, "")))
                .addSuccess(getOwner)
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(text(key))))
                .addFailure(getOwner)
                .build();
    }

    private static RangeRequest predecessor(KeyValue own) {
        return QUEUE.toBuilder()
                .setLimit(1)
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.DESCEND)
                .setMaxCreateRevision(own.getCreateRevision() - 1)
                .build();
    }

    /** Sends all requests at once, and returns the responses in their order. */
    private <M extends Message> List<M> callAll(String method, List<? extends Message> requests, Parser<M> type)
            throws IOException {
        for (Message request : requests) {
            waves.getLast().request(method, request);
        }
        listNothing();
        List<RawGrpc.Received> received = new ArrayList<>();
        while (received.size() < requests.size()) {
            received.add(nextMessage(waves.getLast()));
        }
        received.sort(Comparator.comparingInt(RawGrpc.Received::stream));
        List<M> responses = new ArrayList<>();
        for (RawGrpc.Received one : received) {
            responses.add(one.as(type));
        }
        return responses;
    }

    /** Skips the ends of calls that have succeeded. */
    private static RawGrpc.Received nextMessage(RawGrpc clients) throws IOException {
        RawGrpc.Received next = clients.next();
        return next.message() == null && next.end().equals("0 ") ? nextMessage(clients) : next;
    }

    private void listNothing() throws IOException {
        long sent = System.nanoTime();
        range(RangeRequest.newBuilder().setKey(text("a")).setRangeEnd(text("b")).build());
        longestList = Math.max(longestList, System.nanoTime() - sent);
    }

    private RangeResponse range(RangeRequest request) throws IOException {
        return other.call(RANGE, request, RangeResponse.parser());
    }

    private long delete(ByteString key) throws IOException {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(key).build();
        return other.call("/etcdserverpb.KV/DeleteRange", request, DeleteRangeResponse.parser())
                .getHeader()
                .getRevision();
    }

    private void log(String what) {
        System.out.println(CLIENTS + " clients: " + what + " after "
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun) + " ms; an empty list took up to "
                + TimeUnit.NANOSECONDS.toMillis(longestList) + " ms");
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
