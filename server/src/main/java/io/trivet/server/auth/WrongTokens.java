package io.trivet.server.auth;

import io.trivet.server.concurrent.Scheduler;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Throttles clients that present wrong tokens: the first hundred responses to an address are sent at once, and each
 * further one is delayed. A pause restores the allowance. A request with a valid token is never delayed, even from the
 * same address. Thread-safe.
 */
final class WrongTokens {
    static final int BURST = 100;
    static final long INTERVAL_NANOS = 100_000_000;
    static final long MAX_DELAY_NANOS = 2_000_000_000;

    private static final int MAX_ADDRESSES = 10_000;

    private final Scheduler scheduler;

    /** For each network, when its next response is due at the current rate; the most recently seen is last. */
    private final Map<Object, Long> next = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Object, Long> eldest) {
            return size() > MAX_ADDRESSES;
        }
    };

    WrongTokens(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Counts a wrong token, and returns how long to delay its response. */
    synchronized long delayNanos(InetAddress address) {
        Object network = Networks.of(address);
        long now = scheduler.nanoTime();
        long earliest = now - BURST * INTERVAL_NANOS;
        Long planned = next.get(network);
        long at = planned == null || planned - earliest < 0 ? earliest : planned;
        long delay = Math.max(0, at - now);
        if (delay < MAX_DELAY_NANOS) {
            next.put(network, at + INTERVAL_NANOS);
        }
        return delay;
    }
}
