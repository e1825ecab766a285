package io.trivet.client.http;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Renews a lease or lock after each third of its TTL, until its tenure ends. One call is in flight at a time. */
public final class Renewal {
    private static final Set<String> LOST = Set.of("lease_not_found", "lock_lost");

    private final Transport transport;
    private final Tenure tenure;
    private final Function<Duration, Call> request;
    private final Runnable renewed;
    private volatile Future<?> next = CompletableFuture.completedFuture(null);

    private Renewal(Transport transport, Tenure tenure, Function<Duration, Call> request, Runnable renewed) {
        this.transport = transport;
        this.tenure = tenure;
        this.request = request;
        this.renewed = renewed;
    }

    /**
     * @param request makes a renewal with the given timeout
     * @param renewed runs after each successful renewal
     */
    public static void start(Transport transport, Tenure tenure, Function<Duration, Call> request, Runnable renewed) {
        Renewal renewal = new Renewal(transport, tenure, request, renewed);
        renewal.schedule(renewal.untilDue());
        tenure.ended().thenRun(() -> renewal.next.cancel(false));
    }

    private Duration untilDue() {
        return tenure.ttl().dividedBy(3).minusNanos(transport.nanoTime() - tenure.renewedNanos());
    }

    private void schedule(Duration delay) {
        if (tenure.isAlive()) {
            next = transport.after(delay, this::renew);
        }
    }

    private void renew() {
        if (!tenure.isAlive()) {
            return;
        }
        long sent = transport.nanoTime();
        transport.send(tenure.hedged(request.apply(tenure.timeout()))).whenComplete((response, failure) -> {
            if (response == null) {
                schedule(tenure.retryPause());
            } else if (response.status() == 200) {
                tenure.renewed(sent);
                schedule(untilDue());
                renewed.run();
            } else {
                tenure.notRenewed(response);
                if (LOST.contains(response.code())) {
                    tenure.end(Tenure.End.LOST);
                }
                schedule(tenure.retryPause());
            }
        });
    }
}
