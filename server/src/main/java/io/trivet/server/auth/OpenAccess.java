package io.trivet.server.auth;

import io.trivet.server.auth.Authorization.Grant;
import io.trivet.server.service.TokenService;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Permissions;
import io.trivet.statemachine.command.TokenVersion;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Lets every client do everything while tokens are off. Thread-safe; no method blocks.
 *
 * <p>When {@code etcdctl auth enable} turns them on, this access is revoked, except for the watch and renewal streams
 * of etcd's API that began before. Their clients could not log in until then, and would lose their leases and locks. A
 * node may learn late that tokens are on, so the cluster confirms what "before" means: a linearizable read that starts
 * after the stream finds tokens off. One such read serves all streams that have begun by then.
 */
final class OpenAccess implements Grant {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final TokenService tokens;
    private final boolean isClosed;

    /** The number of the latest stream. */
    private final AtomicLong begun = new AtomicLong();

    private final AtomicBoolean isConfirming = new AtomicBoolean();

    /** The streams up to this number have begun while tokens were off in the cluster. */
    private volatile long confirmed;

    /** @param isClosed whether the configuration of this node turns tokens on */
    OpenAccess(TokenService tokens, boolean isClosed) {
        this.tokens = tokens;
        this.isClosed = isClosed;
    }

    Authorization authorization(InetAddress address) {
        return new Authorization(Caller.unknown(address), Permissions.ALL, this);
    }

    @Override
    public @Nullable TokenVersion version() {
        return null;
    }

    @Override
    public boolean isCurrent() {
        return isOpenBy(tokens.known());
    }

    /** Whether tokens are off according to these accounts. */
    boolean isOpenBy(Accounts all) {
        return !isClosed && !all.isOn();
    }

    @Override
    public Grant lasting() {
        Grant stream = new Stream(begun.incrementAndGet());
        confirm();
        return stream;
    }

    /**
     * Confirms that tokens are off for the streams begun so far. After a failure, the next check of a stream retries.
     */
    private void confirm() {
        if (begun.get() == confirmed || !isCurrent() || !isConfirming.compareAndSet(false, true)) {
            return;
        }
        long latest = begun.get();
        tokens.latest(TIMEOUT, Runnable::run).whenComplete((all, failure) -> {
            if (failure == null && !all.isOn()) {
                confirmed = latest;
            }
            isConfirming.set(false);
            if (failure == null) {
                confirm();
            }
        });
    }

    private final class Stream implements Grant {
        private final long number;

        Stream(long number) {
            this.number = number;
        }

        /** Replicas apply no write without a token once tokens are on. */
        @Override
        public @Nullable TokenVersion version() {
            return number <= confirmed ? tokens.root() : null;
        }

        @Override
        public boolean isCurrent() {
            if (number > confirmed) {
                confirm();
            }
            return OpenAccess.this.isCurrent() || number <= confirmed;
        }
    }
}
