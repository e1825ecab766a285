package io.trivet.server.http.audit;

import io.trivet.server.auth.Caller;
import io.trivet.server.concurrent.Scheduler;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The calls that an archiver repeats all the time. Each gets one line in an interval for each token and address. Thread-safe. */
final class AuditedPolls {
    static final Duration INTERVAL = Duration.ofHours(1);

    /** The limit of tracked pollers. Beyond it, some get their next line early. */
    private static final int MAX_POLLERS = 1024;

    private record Poller(String path, String token, InetAddress address) {}

    private final Scheduler scheduler;
    private final Map<Poller, Long> recordedAt = new HashMap<>();

    AuditedPolls(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    static boolean has(String method, String path) {
        return (method.equals("GET") && path.equals("/v1/log")) || (method.equals("PUT") && path.equals("/v1/archive"));
    }

    synchronized boolean hasRecentLine(Caller caller, String path) {
        Long last = recordedAt.get(new Poller(path, caller.token(), caller.address()));
        return last != null && scheduler.nanoTime() - last < INTERVAL.toNanos();
    }

    /** Notes that a successful poll is in the log. */
    synchronized void recorded(Caller caller, String path) {
        if (recordedAt.size() >= MAX_POLLERS) {
            recordedAt.clear();
        }
        recordedAt.put(new Poller(path, caller.token(), caller.address()), scheduler.nanoTime());
    }
}
