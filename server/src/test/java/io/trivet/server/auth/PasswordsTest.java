package io.trivet.server.auth;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange.PutUser;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("release:etcd")
class PasswordsTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static Token ann;
    private static Token bob;

    @AutoClose
    private final Passwords passwords = new Passwords(SystemScheduler.INSTANCE);

    @BeforeAll
    static void makeUsers() {
        try (Passwords maker = new Passwords(SystemScheduler.INSTANCE)) {
            ann = token(maker.user("1", "ann", "secret", HERE).join());
            bob = token(maker.user("2", "bob", "secret", HERE).join());
        }
    }

    private static Token token(PutUser made) {
        return new Token(made.id(), made.name(), made.hash(), made.login(), 1);
    }

    private CompletableFuture<@Nullable String> check(Token user, String password) {
        return passwords.secret(user.name(), user, password, HERE);
    }

    /** As when a node has started, and all programs of a user log in. */
    @Test
    void aPasswordIsCheckedOnceForAllThatLogInAtTheSameTime() {
        CompletableFuture<@Nullable String> first = check(ann, "secret");
        CompletableFuture<@Nullable String> second = check(ann, "secret");
        assertNotNull(first.join());
        assertSame(first.join(), second.join()); // another check would make another string
    }

    @Test
    void aNewUserLogsInWithoutAnotherDerivation() {
        Token cat = token(passwords.user("3", "cat", "secret", HERE).join());
        assertArrayEquals(
                cat.hash(),
                Secrets.hash(Objects.requireNonNull(check(cat, "secret").getNow("not known yet"))));
        assertNull(check(cat, "wrong").join());
    }

    @Test
    void anOldPasswordIsCheckedOnce() {
        assertNull(check(ann, "old").join());
        assertNull(check(ann, "old").getNow("not known yet"));
        assertNotNull(check(ann, "secret").join());
    }

    @Test
    void wrongPasswordsAndNamesKeepNoOtherUserOut() {
        List<CompletableFuture<@Nullable String>> wrong = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            wrong.add(check(ann, "guess " + i));
            wrong.add(passwords.secret("name " + i, null, "guess", HERE));
        }
        CompletableFuture<Long> waiting = check(bob, "secret").thenApply(secret -> {
            assertNotNull(secret);
            return wrong.stream().filter(check -> !check.isDone()).count();
        });
        assertTrue(waiting.join() > 50, () -> "the user was checked before only " + waiting.join());
    }
}
