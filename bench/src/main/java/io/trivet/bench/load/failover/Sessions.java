package io.trivet.bench.load.failover;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.grpc.ManagedChannel;
import io.trivet.bench.cluster.FailingCluster;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.etcd.GrpcCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Client sessions, like those of etcd's locks and elections: leases that are renewed after a third of their TTL, each
 * time through the next member. A session is lost when it was not renewed within its TTL, or the cluster reports that
 * it has expired.
 */
final class Sessions implements AutoCloseable {

    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(10);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private final List<ManagedChannel> members;
    private final Future<?> checking;
    private final AtomicInteger lost = new AtomicInteger();

    Sessions(Contender<FailingCluster> contender, int count) {
        members = contender.target().channels().all(contender.loop());
        List<Session> sessions =
                IntStream.range(0, count).mapToObj(Session::new).toList();
        checking = contender
                .loop()
                .scheduleAtFixedRate(
                        () -> sessions.forEach(Session::check), 0, CHECK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns how many sessions were lost. Each is replaced by a new one. */
    int lost() {
        return lost.get();
    }

    @Override
    public void close() {
        checking.cancel(false);
    }

    /** Used only by the event loop thread. */
    private final class Session {

        private int member;
        private long lease;
        private long renewedAt;
        private long sentAt;
        private boolean isInFlight;

        Session(int number) {
            this.member = number;
        }

        void check() {
            long now = System.nanoTime();
            if (lease != 0 && now - renewedAt > TIME_TO_LIVE.toNanos()) {
                expire();
            }
            if (!isInFlight && (lease == 0 || now - renewedAt > TIME_TO_LIVE.toNanos() / 3)) {
                send(now);
            }
        }

        private void expire() {
            lease = 0;
            lost.incrementAndGet();
        }

        private void send(long now) {
            isInFlight = true;
            sentAt = now;
            ManagedChannel to = members.get(member++ % members.size());
            CompletableFuture<Void> call = lease == 0 ? grant(to) : renew(to);
            call.whenComplete((done, failure) -> isInFlight = false); // after a failure the next member is asked soon
        }

        private CompletableFuture<Void> grant(ManagedChannel to) {
            LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                    .setTTL(TIME_TO_LIVE.toSeconds())
                    .build();
            return GrpcCalls.call(to, LeaseGrpc.getLeaseGrantMethod(), request, SteadyWrites.DEADLINE)
                    .thenAccept(granted -> renewed(granted.getID(), granted.getTTL()));
        }

        private CompletableFuture<Void> renew(ManagedChannel to) {
            LeaseKeepAliveRequest request =
                    LeaseKeepAliveRequest.newBuilder().setID(lease).build();
            return GrpcCalls.call(to, LeaseGrpc.getLeaseKeepAliveMethod(), request, SteadyWrites.DEADLINE)
                    .thenAccept(renewal -> renewed(renewal.getID(), renewal.getTTL()));
        }

        private void renewed(long id, long seconds) {
            if (seconds > 0) {
                lease = id;
                renewedAt = sentAt;
            } else if (lease == id) {
                expire();
            }
        }
    }
}
