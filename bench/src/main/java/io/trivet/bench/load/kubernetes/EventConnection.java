package io.trivet.bench.load.kubernetes;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.grpc.ManagedChannel;
import io.trivet.bench.load.generator.ResponseListener;
import java.time.Duration;
import java.util.List;

/** Writes records with a lease, which a thousand of them share, as in the API server's {@code lease_manager.go}. */
public final class EventConnection extends ApiServerConnection {

    private static final int RECORDS_PER_LEASE = 1_000;

    /** No lease expires during a measurement. */
    private static final Duration TTL = Duration.ofDays(30);

    private long lease;
    private int left;

    public EventConnection(ManagedChannel channel) {
        super(channel, 1);
    }

    @Override
    public void compareAndSet(byte[] key, byte[] value, long revision, ResponseListener listener) {
        if (left > 0) {
            left--;
            write(List.of(put(key, value).toBuilder().setLease(lease).build()), revision, listener);
            return;
        }
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build();
        call(LeaseGrpc.getLeaseGrantMethod(), request, listener, (granted, to) -> {
            lease = granted.getID();
            left = RECORDS_PER_LEASE;
            compareAndSet(key, value, revision, to);
        });
    }
}
