package io.trivet.server.cli.systemd;

import io.trivet.server.Supervisor;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.service.ClusterService.Health;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies systemd, once a second, whether the node's startup has completed, what {@code /readyz} says, and that the
 * node is not frozen. Each message has the whole state, so losing one is harmless. Thread-safe.
 */
public final class Notifier implements Supervisor {
    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}+");

    /** A message has at most 4,096 bytes. */
    private static final int MAX_STATUS_CHARS = 1000;

    /**
     * After this many intervals, startup is reported as complete even if it is still reading much data, because the
     * node is already listening.
     */
    static final int MAX_START_INTERVALS = 30;

    /** After this many intervals without a sign of life, the status and the log report the cause. */
    static final int MAX_SILENT_INTERVALS = 30;

    private record Followed(Supplier<Health> readiness, Liveness liveness) {}

    private final Consumer<String> systemd;
    private volatile @Nullable Followed node;
    private volatile boolean isUp;
    private boolean hasExited;

    // used only by the timer thread
    private int listened;
    private int silent;

    Notifier(Consumer<String> systemd) {
        this.systemd = systemd;
    }

    /** Does nothing unless systemd has asked for notifications. */
    public static Notifier start() {
        String socket = System.getenv("NOTIFY_SOCKET");
        if (socket == null || socket.isEmpty()) {
            return new Notifier(message -> {});
        }
        Notifier notifier = new Notifier(new NotifySocket(socket));
        new TimerThread("trivet-systemd").every(INTERVAL, notifier::report);
        return notifier;
    }

    @Override
    public void listens(Supplier<Health> readiness, List<Executor> ioThreads) {
        node = new Followed(readiness, new Liveness(ioThreads));
    }

    @Override
    public void isUp() {
        Followed followed = node;
        if (!isUp && followed != null) {
            isUp = true;
            send("READY=1\n", followed.readiness().get().reason());
        }
    }

    /** Sends the current state. Must always be called by the same thread. */
    void report() {
        Followed followed = node;
        if (followed == null) {
            return;
        } else if (!isUp && ++listened >= MAX_START_INTERVALS) {
            isUp = true;
        }
        String ready = isUp ? "READY=1\n" : "";
        Health health = followed.readiness().get();
        Liveness.Freeze freeze = followed.liveness().check(health.ok());
        silent = freeze == null ? 0 : silent + 1;
        if (freeze == null) {
            send(ready + "WATCHDOG=1\n", health.reason());
        } else if (silent < MAX_SILENT_INTERVALS) {
            send(ready, health.reason());
        } else {
            if (silent == MAX_SILENT_INTERVALS) {
                LOG.error("this node is frozen: {}{}", freeze.cause(), freeze.stacks());
            }
            send(ready, "frozen: " + freeze.cause());
        }
    }

    /** Sets the last status, which systemd shows until the next start. */
    public synchronized void exits(String why) {
        send("", why);
        hasExited = true;
    }

    private synchronized void send(String assignments, String status) {
        if (!hasExited) {
            String line = CONTROL.matcher(status).replaceAll(" ");
            systemd.accept(assignments + "STATUS=" + line.substring(0, Math.min(line.length(), MAX_STATUS_CHARS)));
        }
    }
}
