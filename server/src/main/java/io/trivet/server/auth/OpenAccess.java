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
 * <p>When {@code etcdctl auth enable} turns them on, this access is revoked, except that the renewal streams of etcd's
 * API that began before may renew the leases from before. Their clients could not log in until then, and would lose
 * their leases and locks. A node may learn late that tokens are on, so the cluster confirms what "before" means: a
 * linearizable read that starts after the stream finds tokens off. One such read serves all streams that have begun by
 * then.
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
    public boolean isCurrent() {
        return isOpenBy(tokens.known());
    }

    /** Tokens can be turned on only when all members have the user root, so a node without that user has not missed it. */
    @Override
    public boolean isConfirmed() {
        return tokens.isConfirmed() || !tokens.known().hasRoot();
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

        /** Replicas apply no write without a token once tokens are on, even if this node does not know that yet. */
        @Override
        public @Nullable TokenVersion version() {
            return null;
        }

        @Override
        public boolean isCurrent() {
            if (number > confirmed) {
                confirm();
            }
            return OpenAccess.this.isCurrent();
        }

        @Override
        public @Nullable Authorization now(Authorization before) {
            if (isCurrent()) {
                return before;
            }
            return number <= confirmed ? new Authorization(before.caller(), Permissions.ALL, new OldLeases()) : null;
        }
    }

    /** What remains of a stream's access while tokens are on. */
    private static final class OldLeases implements Grant {
        @Override
        public TokenVersion version() {
            return TokenVersion.ROOT;
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public boolean isForOldLeases() {
            return true;
        }
    }
}
