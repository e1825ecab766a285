package io.trivet.server.auth;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.AccountChange.PutUser;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Derives the secrets of users from their passwords. A password can be guessed, so this takes about 200 ms of CPU time
 * (PBKDF2). The secret is then as good as that of any other token, and only its hash is stored. Clients take turns at
 * these threads, and a password that a client sends repeatedly is checked once.
 *
 * <p>The salt is the password's {@link Bcrypt} hash, so users move from etcd and back with their passwords. No secret follows from that hash
 * alone: a user from etcd gets its secret at its first login. Thread-safe; no method blocks.
 */
public final class Passwords implements AutoCloseable {
    private static final String ALGORITHM = "PBKDF2WithHmacSHA512";

    /** As OWASP recommends for this algorithm. Each user has its own number, so it can be raised. */
    private static final int ROUNDS = 220_000;

    /** For users from etcd. It cannot be raised: members of all releases must derive the same secret at a first login. */
    private static final int FIRST_USE_ROUNDS = 210_000;

    private static final int SALT_BYTES = 16;
    private static final int MAX_QUEUED = 200;
    private static final int MAX_REMEMBERED = 10_000;

    /** Stands in for unknown names, so that the response takes as long as for an existing user. */
    private static final Login UNKNOWN_USER = new Login(new byte[SALT_BYTES], ROUNDS, List.of());

    /** Leaves half of the processors to the clients that have logged in. */
    private static final int THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    /**
     * All new passwords from a network are queued as one user. So are all unknown names, as there may be any number of
     * them.
     */
    private static final String NEW_PASSWORDS = "new";

    private static final String UNKNOWN_NAMES = "unknown";

    /** A queued derivation of a secret. */
    private record Task<T>(Supplier<T> work, CompletableFuture<T> result) {
        void run() {
            result.completeAsync(work, Runnable::run);
        }
    }

    private final ExecutorService threads;
    private final FairQueue<Task<?>> waiting = new FairQueue<>(MAX_QUEUED);

    /** Makes the keys of {@link #remembered} useless outside this process. */
    private final byte[] pepper = Secrets.random(Secrets.RANDOM_BYTES);

    /**
     * Caches the latest checks, including pending ones. Programs log in often, and all at once after a node has failed.
     * A program with an old password retries it again and again.
     */
    private final Map<ByteBuffer, CompletableFuture<@Nullable String>> remembered =
            new LinkedHashMap<>(16, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<ByteBuffer, CompletableFuture<@Nullable String>> eldest) {
                    return size() > MAX_REMEMBERED;
                }
            };

    Passwords(Scheduler scheduler) {
        threads = scheduler.pool("trivet-passwords", THREADS);
    }

    /**
     * Creates a user without roles, or a new password for one.
     *
     * @param id of its token
     * @param password empty for a user that cannot log in
     * @param address of the requesting client
     */
    public CompletableFuture<PutUser> user(String id, String name, String password, InetAddress address) {
        if (password.isEmpty()) {
            Login login = new Login(new byte[0], 0, List.of());
            return CompletableFuture.completedFuture(
                    new PutUser(id, name, Secrets.hash(Secrets.create(id)), login)); // the secret is discarded
        }
        return inTurn(address, NEW_PASSWORDS, () -> {
            Login login = new Login(Bcrypt.hash(password), ROUNDS, List.of());
            String secret = secret(id, login, password);
            byte[] hash = Secrets.hash(secret);
            synchronized (remembered) { // a new user usually logs in next
                remembered.put(key(hash, password), CompletableFuture.completedFuture(secret));
            }
            return new PutUser(id, name, hash, login);
        });
    }

    /** Returns the change that gives a user imported from etcd the secret of its first login. */
    static PutUser withSecret(Token user, Login login, String secret) {
        return new PutUser(
                user.id(), user.name(), Secrets.hash(secret), new Login(login.salt(), FIRST_USE_ROUNDS, login.roles()));
    }

    /**
     * Checks a password.
     *
     * @param user null if there is none with the name
     * @return the secret of the user's token; null if the password is wrong
     */
    CompletableFuture<@Nullable String> secret(
            String name, @Nullable Token user, String password, InetAddress address) {
        ByteBuffer key = key(user == null ? Secrets.hash("no user " + name) : user.hash(), password);
        synchronized (remembered) {
            CompletableFuture<@Nullable String> check = remembered.get(key);
            if (check == null || check.isCompletedExceptionally()) {
                check = check(user, password, address);
                remembered.put(key, check);
            }
            return check;
        }
    }

    /** @param account changes with the password of a user */
    private ByteBuffer key(byte[] account, String password) {
        MessageDigest digest = Sha256.digest();
        digest.update(pepper);
        digest.update(account);
        return ByteBuffer.wrap(digest.digest(password.getBytes(StandardCharsets.UTF_8)));
    }

    private CompletableFuture<@Nullable String> check(@Nullable Token user, String password, InetAddress address) {
        Login login = user == null ? null : user.login();
        if (user == null || login == null || !login.hasPassword()) {
            return inTurn(address, UNKNOWN_NAMES, () -> secret("", UNKNOWN_USER, password))
                    .<@Nullable String>thenApply(secret -> null);
        } else if (login.awaitsFirstUse()) {
            return inTurn(address, user.id(), () -> {
                        String secret =
                                secret(user.id(), new Login(login.salt(), FIRST_USE_ROUNDS, List.of()), password);
                        return Optional.of(secret).filter(right -> Bcrypt.matches(login.salt(), password));
                    })
                    .<@Nullable String>thenApply(secret -> secret.orElse(null));
        }
        return inTurn(address, user.id(), () -> secret(user.id(), login, password))
                .<@Nullable String>thenApply(
                        secret -> MessageDigest.isEqual(Secrets.hash(secret), user.hash()) ? secret : null);
    }

    private static String secret(String id, Login login, String password) {
        try {
            PBEKeySpec spec = new PBEKeySpec(
                    password.toCharArray(), login.salt(), login.rounds(), Secrets.RANDOM_BYTES * Byte.SIZE);
            return Secrets.of(
                    id,
                    SecretKeyFactory.getInstance(ALGORITHM).generateSecret(spec).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // every JDK has the algorithm
        }
    }

    private <T> CompletableFuture<T> inTurn(InetAddress address, String user, Supplier<T> work) {
        Task<T> task = new Task<>(work, new CompletableFuture<>());
        Task<?> dropped = waiting.add(Networks.of(address), user, task);
        if (dropped == null) {
            Threads.execute(threads, this::runNext);
        } else {
            dropped.result()
                    .completeExceptionally(FailureException.unavailable(
                            Cause.OVERLOADED, "too many passwords are being checked on this node"));
        }
        return task.result();
    }

    private void runNext() {
        waiting.remove().run();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
