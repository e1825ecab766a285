package io.trivet.bench.load.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.trivet.bench.load.etcd.GrpcCalls;
import io.trivet.testing.Poll;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Writes through every member at a fixed rate, and notes when a write was acknowledged. No write waits for an earlier one, which may
 * have gone to a leader that has failed.
 */
final class SteadyWrites implements AutoCloseable {

    /** Every member gets a write as often. It is also the finest difference that is measured. */
    private static final Duration INTERVAL = Duration.ofMillis(5);

    static final Duration DEADLINE = Duration.ofSeconds(2);
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final List<ManagedChannel> members;
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final ConcurrentSkipListSet<Long> acknowledged = new ConcurrentSkipListSet<>();
    private final AtomicLong term = new AtomicLong();

    SteadyWrites(List<URI> endpoints) {
        this(endpoints, INTERVAL);
    }

    /** @param interval every member gets a write as often */
    SteadyWrites(List<URI> endpoints, Duration interval) {
        members = endpoints.stream()
                .map(member -> NettyChannelBuilder.forAddress(member.getHost(), member.getPort())
                        .usePlaintext()
                        .directExecutor()
                        .build())
                .toList();
        clock.scheduleAtFixedRate(() -> members.forEach(this::write), 0, interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Connections to the members. */
    List<ManagedChannel> members() {
        return members;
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
            Poll.until("a write is acknowledged", PATIENCE, () -> isServing(member));
        }
        return Poll.untilPresent(
                "a member that leads",
                PATIENCE,
                () -> IntStream.range(0, members.size())
                        .filter(member -> GrpcCalls.leads(members.get(member), DEADLINE))
                        .boxed()
                        .findFirst());
    }

    /** Waits until a write is acknowledged from now on. */
    void awaitServed() {
        long from = System.nanoTime();
        Poll.until(
                "a write is acknowledged",
                PATIENCE,
                () -> !acknowledged.tailSet(from).isEmpty());
    }

    /** The longest time without an acknowledged write between two moments of {@link System#nanoTime}. */
    Duration longestSilence(long from, long to) {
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
        put(member).thenAccept(answer -> {
            acknowledged.add(System.nanoTime());
            term.accumulateAndGet(answer.getHeader().getRaftTerm(), Math::max);
        });
    }

    private static boolean isServing(ManagedChannel member) {
        return put(member).handle((answer, failure) -> failure == null).join();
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
        clock.shutdownNow();
        members.forEach(ManagedChannel::shutdownNow);
    }
}
