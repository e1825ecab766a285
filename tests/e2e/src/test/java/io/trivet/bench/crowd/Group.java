package io.trivet.bench.crowd;

import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.trivet.bench.crowd.Crowd.Reply;
import io.trivet.bench.etcd.Rpc;
import io.trivet.etcd.DeleteRangeResponse;
import io.trivet.etcd.LeaseGrantResponse;
import io.trivet.etcd.LockResponse;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.TxnResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Honest clients that do one thing, with keys of their own. Each checks what it receives. The numbers are those at full size. */
final class Group {
    static final Map<String, Kind> KINDS = new TreeMap<>(Map.<String, Kind>ofEntries(
            Map.entry("deletion", Group::watchDeletion),
            Map.entry("streams", Group::watchOnManyStreams),
            Map.entry("events", Group::watchLargeValue),
            Map.entry("sorted", Group::readBesideSlowSortedList),
            Map.entry("lists", Group::list),
            Map.entry("gets", Group::getLargeValue),
            Map.entry("contenders", Group::contendForLargeLock),
            Map.entry("waiters", Group::waitForLocks),
            Map.entry("leases", Group::useLeases),
            Map.entry("puts", Group::putLargeValues),
            Map.entry("backups", Group::backUp)));

    private static final int POD = 6_000;
    private static final int LARGE = 1_400_000;
    private static final byte[] NONE = {};

    private final Crowd crowd;
    private final String prefix;
    private final String range;
    private final double size;
    private final ManagedChannel etcd;

    interface Kind {
        void run(Group group) throws Exception;
    }

    private Group(Crowd crowd, String name, double size) {
        this.crowd = crowd;
        this.prefix = name + "/";
        this.range = "key: '" + prefix + "' range_end: '" + name + "0' ";
        this.size = size;
        this.etcd = crowd.connect(false);
    }

    /** @param size up to 1 */
    static void run(Crowd crowd, String kind, double size) throws Exception {
        KINDS.get(kind).run(new Group(crowd, kind, size));
    }

    private int upTo(int most) {
        return (int) Math.ceil(most * size);
    }

    private void watchDeletion() {
        int records = 4_000;
        long revision = fill(records);
        CompletableFuture<Void> plain = crowd.start(
                upTo(3),
                i -> read(
                        false,
                        "/v1/watch?previous=true&limit=1&prefix=" + prefix + "&from=" + (revision + 1),
                        (long) records * POD));
        EtcdWatcher.expect(
                watchers(upTo(30), i -> crowd.connect(false), "prev_kv: true", (long) records * POD),
                () -> crowd.call(etcd, "DeleteRange", range));
        plain.join();
    }

    private void watchOnManyStreams() {
        ManagedChannel fast = crowd.connect(false);
        ManagedChannel slow = crowd.connect(true);
        EtcdWatcher.expect(
                watchers(upTo(3_150), i -> i % 21 == 0 ? slow : fast, "", 3 * POD),
                () -> IntStream.range(0, 3).forEach(i -> put("value", POD)));
        fast.shutdownNow();
    }

    private void watchLargeValue() {
        long revision = put("value", 0);
        CompletableFuture<Void> plain = crowd.start(
                upTo(100),
                i -> read(i % 20 == 0, "/v1/watch?limit=1&prefix=" + prefix + "&from=" + (revision + 1), LARGE));
        EtcdWatcher.expect(watchers(upTo(100), i -> crowd.connect(i % 20 == 0), "", LARGE), () -> put("value", LARGE));
        plain.join();
    }

    /** The slow client would need 72 s. It reads until the others are served. */
    private void readBesideSlowSortedList() throws IOException {
        int records = 6_000;
        fill(records);
        ManagedChannel slow = crowd.connect(true);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        ClientCall<Message, Message> call = slow.newCall(Rpc.named("Range"), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        begun.complete(null);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        begun.complete(null);
                        if (!Crowd.isRefusal(status)) {
                            ended.complete(null);
                        }
                    }
                },
                new Metadata());
        call.sendMessage(Rpc.request("Range", range + "sort_target: MOD"));
        call.halfClose();
        call.request(1);
        begun.join();

        assertEquals(500, ((RangeResponse) crowd.call(etcd, "Range", range + "limit: 500")).getKvsCount());
        read(false, "/v1/watch?limit=1&prefix=" + prefix + "&from=" + put("event", 100_000), 100_000);

        assertFalse(ended.isDone(), "the slow client was cut off, or the others have waited for it");
        slow.shutdownNow();
    }

    private void list() {
        int records = 300;
        fill(records);
        crowd.run(upTo(200), i -> {
            boolean isSlow = i % 9 == 0;
            if (i % 2 == 0) {
                read(isSlow, "/v1/kv?prefix=" + prefix, (long) records * POD);
            } else {
                String order = List.of("KEY", "CREATE", "VALUE").get(i % 3);
                Message list =
                        crowd.call(isSlow ? crowd.connect(true) : etcd, "Range", range + "sort_target: " + order);
                assertEquals(records, ((RangeResponse) list).getKvsCount());
            }
        });
    }

    private void getLargeValue() {
        put("value", LARGE);
        crowd.run(upTo(300), i -> {
            boolean isSlow = i % 29 == 0;
            if (i % 2 == 0) {
                read(isSlow, "/v1/kv/" + prefix + "value", LARGE);
            } else {
                Message found = crowd.call(isSlow ? crowd.connect(true) : etcd, "Range", "key: '" + prefix + "value'");
                assertEquals(LARGE, ((RangeResponse) found).getKvs(0).getValue().size());
            }
        });
    }

    private void putLargeValues() {
        crowd.run(upTo(100), i -> {
            if (i % 10 == 9) {
                expect(201, 0, crowd.send(false, "PUT", "/v1/kv/" + prefix + i, new byte[LARGE]));
            } else {
                crowd.call(
                        i % 2 == 0 ? etcd : crowd.connect(false),
                        "Put",
                        record("" + i, LARGE).build());
            }
        });
        assertEquals(upTo(100), ((RangeResponse) crowd.call(etcd, "Range", range + "count_only: true")).getCount());
    }

    /** Each receives the holder's value. Some wait first, and some bring as large a value. */
    private void contendForLargeLock() throws IOException {
        String path = "/v1/locks/" + prefix + "lock";
        byte[] large = bytes("{\"ttl\":\"600s\",\"wait\":\"2s\",\"value\":\"" + "x".repeat(LARGE) + "\"}");
        expect(200, 0, crowd.send(false, "POST", path, large));
        AtomicInteger served = new AtomicInteger();
        crowd.run(upTo(600), i -> {
            byte[] body =
                    i % 10 == 1 ? large : bytes(i % 2 == 0 ? "{\"ttl\":\"60s\"}" : "{\"ttl\":\"60s\",\"wait\":\"2s\"}");
            Reply reply = crowd.sendOnce(false, "POST", path, body);
            if (!reply.isRefused()) {
                expect(409, LARGE, reply);
                served.incrementAndGet();
            }
        });
        assertTrue(served.get() > 0, "all were refused");
    }

    /** Each gets one of 100 locks in its turn. */
    private void waitForLocks() {
        crowd.run(upTo(1_000), i -> {
            String name = prefix + i % 100;
            if (i % 2 == 0) {
                expect(200, 0, awaitLock(name));
            } else {
                name = ((LockResponse) crowd.call(etcd, "Lock", "name: '" + name + "' lease: " + grant()))
                        .getKey()
                        .toStringUtf8();
            }
            assertEquals(
                    1, ((DeleteRangeResponse) crowd.call(etcd, "DeleteRange", "key: '" + name + "'")).getDeleted());
        });
    }

    /** Asks again after the longest wait, which the crowd outlasts on a slow machine. */
    private Reply awaitLock(String name) throws IOException {
        while (true) {
            long begun = System.nanoTime();
            Reply reply = crowd.send(false, "POST", "/v1/locks/" + name, bytes("{\"ttl\":\"600s\",\"wait\":\"60s\"}"));
            if (reply.status() != 409 || System.nanoTime() - begun < TimeUnit.SECONDS.toNanos(60)) {
                return reply;
            }
            reply.drain();
        }
    }

    private void useLeases() {
        crowd.run(upTo(200), i -> {
            for (int round = 0; round < 5; round++) {
                long lease = grant();
                crowd.call(
                        etcd,
                        "Put",
                        record(i + "/" + round, POD).setLease(lease).build());
                if (i % 10 == 0) {
                    crowd.call(
                            etcd,
                            "Put",
                            record("shared", 70_000)
                                    .setLease(lease)
                                    .setPrevKv(true)
                                    .build());
                }
                crowd.call(etcd, "LeaseKeepAlive", "ID: " + lease);
                crowd.call(etcd, "LeaseRevoke", "ID: " + lease);
            }
        });
        assertEquals(0, ((RangeResponse) crowd.call(etcd, "Range", range)).getCount());
    }

    private void backUp() {
        fill(300);
        crowd.run(upTo(3), i -> read(i == 0, "/v1/snapshot", 1_000));
    }

    private long grant() {
        return ((LeaseGrantResponse) crowd.call(etcd, "LeaseGrant", "TTL: 600")).getID();
    }

    private List<EtcdWatcher> watchers(int count, IntFunction<ManagedChannel> channel, String options, long bytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> new EtcdWatcher(crowd, channel.apply(i), range + options, bytes))
                .toList();
    }

    private void read(boolean isSlow, String target, long leastBytes) throws IOException {
        expect(200, leastBytes, crowd.send(isSlow, "GET", target, NONE));
    }

    private static void expect(int status, long leastBytes, Reply reply) throws IOException {
        assertEquals(status, reply.status());
        long bytes = reply.drain();
        assertTrue(bytes >= leastBytes, "only " + bytes + " bytes");
    }

    /** Returns the last revision. */
    private long fill(int records) {
        long revision = 0;
        for (int from = 0; from < records; from += 100) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            IntStream.range(from, from + 100)
                    .forEach(i -> puts.addSuccessBuilder().setRequestPut(record("pod" + i, POD)));
            revision = ((TxnResponse) crowd.call(etcd, "Txn", puts.build()))
                    .getHeader()
                    .getRevision();
        }
        return revision;
    }

    private long put(String name, int bytes) {
        return ((PutResponse) crowd.call(etcd, "Put", record(name, bytes).build()))
                .getHeader()
                .getRevision();
    }

    private PutRequest.Builder record(String name, int bytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix + name))
                .setValue(ByteString.copyFromUtf8("x".repeat(bytes)));
    }
}
