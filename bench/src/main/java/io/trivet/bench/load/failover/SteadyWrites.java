package io.trivet.bench.load.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.grpc.ManagedChannel;
import io.trivet.bench.cluster.FailingCluster;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.etcd.GrpcCalls;
import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes through every member at a fixed rate, and notes when a write was acknowledged. No write waits for an earlier one, which may
 * have gone to a leader that has failed.
 */
final class SteadyWrites implements AutoCloseable {

    static final Duration DEADLINE = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<ManagedChannel> members;
    private final FailingCluster cluster;
    private final Future<?> writing;
    private final ConcurrentSkipListSet<Long> acknowledged = new ConcurrentSkipListSet<>();
    private final AtomicLong term = new AtomicLong();

    /** @param interval how often every member gets a write */
    SteadyWrites(Contender<FailingCluster> contender, Duration interval) {
        cluster = contender.target();
        members = cluster.channels().all(contender.loop());
        writing = contender
                .loop()
                .scheduleAtFixedRate(() -> members.forEach(this::write), 0, interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** The newest term in which a write was acknowledged. */
    long term() {
        return term.get();
    }

    /** How many writes were acknowledged between two moments of {@link System#nanoTime}. */
    int count(long from, long to) {
        return acknowledged.subSet(from, to).size();
    }

    /** Waits until a write through each member is acknowledged, and returns the number of the leader. */
    int awaitLeader() {
        for (ManagedChannel member : members) {
            Poll.until("a write is acknowledged", TIMEOUT, () -> isServing(member));
        }
        return GrpcCalls.awaitLeader(members);
    }

    /** Waits until a write is acknowledged from now on. */
    void awaitServed() {
        long from = System.nanoTime();
        Poll.until(
                "a write is acknowledged",
                TIMEOUT,
                () -> !acknowledged.tailSet(from).isEmpty());
    }

    /** The longest time without an acknowledged write between two moments of {@link System#nanoTime}. */
    Duration longestGap(long from, long to) {
        long longest = 0;
        long last = from;
        for (long served : acknowledged.subSet(from, to)) {
            longest = Math.max(longest, served - last);
            last = served;
        }
        return Duration.ofNanos(Math.max(longest, to - last));
    }

    /** A failure is ignored: the next write comes anyway. */
    private void write(ManagedChannel member) {
        put(member).thenAccept(response -> {
            acknowledged.add(System.nanoTime());
            term.accumulateAndGet(response.getHeader().getRaftTerm(), Math::max);
        });
    }

    private static boolean isServing(ManagedChannel member) {
        return put(member).handle((response, failure) -> failure == null).join();
    }

    private static CompletableFuture<PutResponse> put(ManagedChannel member) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("failover"))
                .setValue(ByteString.copyFromUtf8("x"))
                .build();
        return GrpcCalls.call(member, KVGrpc.getPutMethod(), request, DEADLINE);
    }

    @Override
    public void close() {
        writing.cancel(false);
        cluster.disconnect();
    }
}
