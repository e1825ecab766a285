package io.trivet.bench.load.pair;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.trivet.bench.load.etcd.GrpcCalls;
import io.trivet.bench.load.generator.Futures;
import io.trivet.bench.load.generator.Kind;
import io.trivet.bench.load.generator.Work;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The leases that a line renews. Their ids count from 1. They are revoked after the line, or their upkeep would count in later ones. */
final class Leases {
    private static final int COUNT = 32;
    private static final Duration TIME_TO_LIVE = Duration.ofDays(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Leases() {}

    /** Returns endless renewals of one lease after the other. */
    static Work renewals() {
        int[] made = {0};
        return () -> new Work.Task(Kind.RENEW, 1 + made[0]++ % COUNT);
    }

    static void grant(ManagedChannel member) {
        callForEach(
                member,
                LeaseGrpc.getLeaseGrantMethod(),
                id -> LeaseGrantRequest.newBuilder()
                        .setID(id)
                        .setTTL(TIME_TO_LIVE.toSeconds())
                        .build());
    }

    static void revoke(ManagedChannel member) {
        callForEach(
                member,
                LeaseGrpc.getLeaseRevokeMethod(),
                id -> LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private static <Q> void callForEach(ManagedChannel member, MethodDescriptor<Q, ?> method, IntFunction<Q> request) {
        CompletableFuture<?>[] calls = IntStream.rangeClosed(1, COUNT)
                .mapToObj(id -> GrpcCalls.call(member, method, request.apply(id), TIMEOUT))
                .toArray(CompletableFuture<?>[]::new);
        Futures.await(CompletableFuture.allOf(calls), TIMEOUT, method.getFullMethodName());
    }
}
