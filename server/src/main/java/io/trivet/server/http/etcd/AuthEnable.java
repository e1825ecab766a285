package io.trivet.server.http.etcd;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.access.AccountWrites;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.ClusterService;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.AccountChange.Role;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * {@code etcdctl auth enable}. Thread-safe.
 *
 * <p>This must hold: an open cluster is closed only when every member has the user root. A partitioned member that has
 * this user knows that authentication may be on, and trusts no client without a token. One that lacks it could not be told
 * from the survivor of an open cluster, and any client could make it take over.
 */
final class AuthEnable {
    /** How long the call waits for members to apply the user root, which a script has created just before. */
    private static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Scheduler scheduler;
    private final ClusterService cluster;
    private final AccountWrites accounts;

    AuthEnable(Services services, AccountWrites accounts) {
        this.scheduler = services.scheduler();
        this.cluster = services.cluster();
        this.accounts = accounts;
    }

    CompletableFuture<Void> run(Request request) {
        return attempt(request, Deadline.after(MEMBERS_TIMEOUT, scheduler));
    }

    private CompletableFuture<Void> attempt(Request request, Deadline deadline) {
        return accounts.change(request, this::change).exceptionallyCompose(failure -> {
            if (Failure.causeOf(failure) != Cause.MEMBER_UNREACHABLE || deadline.hasPassed()) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<Void> pause = new CompletableFuture<>();
            scheduler.at(scheduler.nanoTime() + POLL_INTERVAL.toNanos(), () -> pause.complete(null));
            return pause.thenCompose(over -> cluster.status())
                    .thenComposeAsync(polled -> attempt(request, deadline), request.executor());
        });
    }

    private @Nullable AccountChange change(Accounts all) {
        if (all.usersEnabled()) {
            return null;
        }
        Token root = all.user(Role.ROOT);
        Login login = root == null ? null : root.login();
        if (root == null || login == null) {
            throw EtcdErrors.ROOT_USER_MISSING.exception();
        } else if (!login.isRoot()) {
            throw EtcdErrors.ROOT_ROLE_MISSING.exception();
        }
        List<String> unaware = all.isOn() ? List.of() : cluster.mayLack(root.version());
        if (!unaware.isEmpty()) {
            throw FailureException.unavailable(
                    Cause.MEMBER_UNREACHABLE,
                    "these members may lack the user root, and would stay open: " + String.join(", ", unaware)
                            + "; start, reconnect or remove them first");
        }
        return new AccountChange.Enable(true);
    }
}
