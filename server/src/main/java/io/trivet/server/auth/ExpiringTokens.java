package io.trivet.server.auth;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.Installation;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.service.TokenService;
import io.trivet.server.text.Durations;
import io.trivet.server.text.Text;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.ExpiryTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of the tokens that clients of this node still use although their renewal is overdue. As for a certificate, that is the last tenth of
 * the lifetime, and at most 14 days. It has one entry for each such token, which the next {@link #check} drops once the token is gone.
 * Thread-safe.
 */
final class ExpiringTokens implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiringTokens.class);

    static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A token with a shorter TTL is meant to expire. */
    private static final Duration LONG_LIVED = Duration.ofDays(7);

    private static final Duration RENEWAL = Duration.ofDays(14);

    /** How long a token counts as in use. A daily job keeps its token so. */
    private static final Duration IN_USE = Duration.ofHours(25);

    private static final Duration REMINDERS = Duration.ofDays(1);

    private final Scheduler scheduler;
    private final TimerThread thread;
    private final AtomicLong expired = new AtomicLong();
    private final ConcurrentMap<String, Use> uses = new ConcurrentHashMap<>();
    private volatile double firstExpirySeconds = Double.NaN;

    /** The use of one token. Requests only set {@link #isNew}; the timer's thread owns the times, which are by {@link Scheduler#nanoTime}. */
    private static final class Use {
        final Token token;
        volatile boolean isNew = true;
        long last;
        long nextReminder;

        Use(Token token, long now) {
            this.token = token;
            nextReminder = now;
        }
    }

    ExpiringTokens(Scheduler scheduler) {
        this.scheduler = scheduler;
        thread = scheduler.timer("trivet-tokens");
    }

    void addMeters(Metrics metrics) {
        metrics.count(
                "trivet.tokens.expired.in.use",
                "Long-lived tokens that expired while in use",
                expired,
                AtomicLong::get);
        metrics.gauge(
                "trivet.token.expiry.timestamp.seconds",
                "Unix time at which the first token expires that is in use and overdue for renewal",
                this,
                known -> known.firstExpirySeconds);
    }

    void start(TokenService tokens) {
        thread.every(INTERVAL, () -> check(tokens));
    }

    /** Notes that a client uses a token. Called on the path of each request, and while its stream lasts. */
    void noteUse(Token token, long remainingMillis) {
        ExpiryTime expiry = token.expiry();
        if (expiry == null
                || remainingMillis == 0
                || expiry.ttlMillis() < LONG_LIVED.toMillis()
                || remainingMillis > Math.min(expiry.ttlMillis() / 10, RENEWAL.toMillis())) {
            return;
        }
        Use use = uses.get(token.id());
        if (use == null) {
            uses.putIfAbsent(token.id(), new Use(token, scheduler.nanoTime()));
        } else if (!use.isNew) { // a write for each request would make the I/O threads contend
            use.isNew = true;
        }
    }

    private void check(TokenService tokens) {
        Accounts all = tokens.known(); // read first, so that a token that was deleted for its expiry has no time left
        long now = scheduler.nanoTime();
        double first = Double.POSITIVE_INFINITY;
        for (Use use : uses.values()) {
            if (use.isNew) {
                use.isNew = false;
                use.last = now;
            }
            String id = use.token.id();
            long remainingMillis = tokens.remainingMillis(use.token);
            if (remainingMillis == 0) {
                uses.remove(id);
                expired.incrementAndGet();
                warn(use, "has expired", now);
            } else if (!all.tokens().containsKey(id) || now - use.last > IN_USE.toNanos()) {
                uses.remove(id);
            } else {
                Instant expiry = Instant.now().plusMillis(remainingMillis).truncatedTo(ChronoUnit.SECONDS);
                first = Math.min(first, (double) expiry.getEpochSecond());
                if (now - use.nextReminder >= 0) {
                    use.nextReminder = now + REMINDERS.toNanos();
                    warn(use, "expires at " + expiry, now);
                }
            }
        }
        firstExpirySeconds = Double.isFinite(first) ? first : Double.NaN;
    }

    private static void warn(Use use, String when, long now) {
        LOG.warn(
                "the token {} with the ID {} {}, and a client last used it {} ago: replace it ({}#a-token-expires)",
                Text.line(KeyText.quoted(use.token.name())),
                use.token.id(),
                when,
                Durations.format(Duration.ofNanos(now - use.last).truncatedTo(ChronoUnit.SECONDS)),
                Installation.file("docs/troubleshooting.md"));
    }

    @Override
    public void close() {
        thread.close();
    }
}
