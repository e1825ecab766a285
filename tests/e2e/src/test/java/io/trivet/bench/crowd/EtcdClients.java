package io.trivet.bench.crowd;

import static io.trivet.bench.crowd.Keys.LARGE;
import static io.trivet.bench.crowd.Keys.POD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.RangeResponse;
import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The groups that use only etcd's API. Each checks what it receives. */
final class EtcdClients {
    static final Map<String, Group.Kind> KINDS = Map.ofEntries(
            kind("deletion", EtcdClients::watchDeletion),
            kind("streams", EtcdClients::watchOnManyStreams),
            kind("events", EtcdClients::watchLargeValue),
            kind("sorted", EtcdClients::readBesideSlowSortedList),
            kind("lists", EtcdClients::list),
            kind("gets", EtcdClients::getLargeValue),
            kind("puts", EtcdClients::putLargeValues),
            kind("uploads", EtcdClients::putOverSlowLink),
            kind("cancels", EtcdClients::cancelAndRetry),
            kind("waiters", EtcdClients::waitForLocks),
            kind("leases", EtcdClients::useLeases));

    private final Group group;
    private final Crowd crowd;
    private final Keys keys;

    private EtcdClients(Group group) {
        this.group = group;
        this.crowd = group.crowd();
        this.keys = group.keys();
    }

    private static Map.Entry<String, Group.Kind> kind(String name, Consumer<EtcdClients> clients) {
        return Map.entry(name, group -> clients.accept(new EtcdClients(group)));
    }

    private void watchDeletion() {
        int records = 4_000;
        keys.fill(records, POD);
        List<EtcdWatcher> watchers = watch(group.upTo(30), i -> connect(false), "prev_kv: true", (long) records * POD);
        keys.deleteAll();
        EtcdWatcher.awaitEvents(watchers);
    }

    private void watchOnManyStreams() {
        ManagedChannel fast = connect(false);
        ManagedChannel slow = connect(true);
        List<EtcdWatcher> watchers = watch(group.upTo(3_150), i -> i % 21 == 0 ? slow : fast, "", 3 * POD);
        IntStream.range(0, 3).forEach(i -> keys.put("value", POD));
        EtcdWatcher.awaitEvents(watchers);
    }

    private void watchLargeValue() {
        List<EtcdWatcher> watchers = watch(group.upTo(100), i -> connect(i % 20 == 0), "", LARGE);
        keys.put("value", LARGE);
        EtcdWatcher.awaitEvents(watchers);
    }

    /** The slow client would need over a minute. It reads until the others are served. */
    private void readBesideSlowSortedList() {
        keys.fill(6_000, POD);
        SlowLink link = crowd.link(4);
        ManagedChannel slow = crowd.connect(link.address());
        CompletableFuture<Void> slowList = crowd.start(1, only -> keys.list(slow, "sort_target: MOD"));
        Poll.until(
                "the slow list begins",
                () -> link.relayedBytes() > 100_000 || slowList.isDone() || crowd.refusals.get() > 0);

        assertEquals(500, keys.list(keys.channel, "limit: 500").getKvsCount());
        List<EtcdWatcher> watcher = watch(1, i -> keys.channel, "", 100_000);
        keys.put("event", 100_000);
        EtcdWatcher.awaitEvents(watcher);

        if (slowList.isDone()) {
            slowList.join();
            throw new IllegalStateException("the others have waited for the slow client");
        }
    }

    private void list() {
        int records = 300;
        keys.fill(records, POD);
        crowd.run(group.upTo(100), i -> {
            String order = "sort_target: " + List.of("KEY", "CREATE", "VALUE").get(i % 3);
            assertEquals(
                    records,
                    keys.list(i % 10 == 4 ? connect(true) : keys.channel, order).getKvsCount());
        });
    }

    private void getLargeValue() {
        keys.put("value", LARGE);
        crowd.run(group.upTo(150), i -> {
            ManagedChannel channel = i % 29 == 14 ? connect(true) : keys.channel;
            assertEquals(LARGE, keys.list(channel, "").getKvs(0).getValue().size());
        });
    }

    private void putLargeValues() {
        int puts = group.upTo(90);
        crowd.run(puts, i -> put(i % 2 == 0 ? keys.channel : connect(false), "key" + i, LARGE));
        assertEquals(puts, keys.count());
    }

    private void putOverSlowLink() {
        int puts = group.upTo(16);
        ManagedChannel slow = connect(true);
        crowd.run(puts, i -> put(slow, "key" + i, 500_000));
        assertEquals(puts, keys.count());
    }

    /** Each cancels a few attempts that take too long, and waits for the last one. Half of them write, and half read over slow links. */
    private void cancelAndRetry() {
        int bytes = 500_000;
        keys.put("value", bytes);
        Message put = keys.putRequest("value", bytes).setPrevKv(true).build();
        crowd.run(group.upTo(20), i -> {
            boolean reads = i % 2 == 1;
            ManagedChannel channel = connect(reads);
            String method = reads ? "Range" : "Put";
            Message request = reads ? keys.rangeRequest("") : put;
            for (int attempt = 1; attempt <= 4; attempt++) {
                crowd.callOrCancel(channel, method, request, Duration.ofMillis(125L * attempt));
            }
            Message response = crowd.call(channel, method, request);
            KeyValue record = reads ? ((RangeResponse) response).getKvs(0) : ((PutResponse) response).getPrevKv();
            assertEquals(bytes, record.getValue().size());
        });
    }

    /** Each gets one of 50 locks in its turn. */
    private void waitForLocks() {
        crowd.run(group.upTo(500), i -> keys.lockAndRelease("lock" + i % 50));
    }

    private void useLeases() {
        crowd.run(group.upTo(200), i -> {
            for (int round = 0; round < 5; round++) {
                long lease = keys.grant();
                put(keys.putRequest(i + "/" + round, POD).setLease(lease));
                if (i % 10 == 0) {
                    put(keys.putRequest("shared", 70_000).setLease(lease).setPrevKv(true));
                }
                crowd.call(keys.channel, "LeaseKeepAlive", "ID: " + lease);
                crowd.call(keys.channel, "LeaseRevoke", "ID: " + lease);
            }
        });
        assertEquals(0, keys.count());
    }

    private void put(PutRequest.Builder request) {
        crowd.call(keys.channel, "Put", request.build());
    }

    private void put(ManagedChannel channel, String name, int bytes) {
        crowd.call(channel, "Put", keys.putRequest(name, bytes).build());
    }

    private ManagedChannel connect(boolean isSlow) {
        return crowd.connect(group.address(isSlow));
    }

    private List<EtcdWatcher> watch(int count, IntFunction<ManagedChannel> channel, String options, long bytes) {
        return EtcdWatcher.open(crowd, count, channel, keys.watchRequest(options), bytes);
    }
}
