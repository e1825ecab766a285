package io.trivet.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.checkpoint.RestoredStore;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccountsTest {
    @TempDir
    private Path folder;

    /** A reader looks at its token once it has read. Many tokens make the apply thread slow to publish them. */
    @Test
    @Tag("gate")
    void when_aReaderSeesWhatWasWrittenBehindARevocation_then_itSeesTheRevocation() throws Exception {
        int tokens = 5_000;
        try (Store store = Store.open(folder.resolve("live"), "test", Rows.SMALL)) {
            store.apply(IntStream.rangeClosed(1, tokens)
                    .mapToObj(
                            i -> TestLog.entry(i, new Command.CreateToken("t" + i, "", new byte[32], List.of(), 0, "")))
                    .toList());
            FutureTask<Void> revocations = new FutureTask<>(() -> revokeAndWrite(store, 200), null);
            new Thread(revocations, "apply").start();
            try {
                while (!revocations.isDone()) {
                    KeyRecord secret = store.read(TestLog.key("secret")).record();
                    String revoked = secret == null ? "" : new String(secret.value(), StandardCharsets.UTF_8);
                    assertFalse(store.tokens().containsKey(revoked), revoked);
                }
            } finally {
                revocations.get();
            }
        }
    }

    @Test
    void when_tokensComeAndGo_then_aNameFindsItsOnlyToken() {
        try (Store store = Store.open(folder.resolve("live"), "test", Rows.SMALL)) {
            store.apply(
                    List.of(create(1, "a", "ci"), create(2, "b", "ci"), create(3, "c", "ci2"), create(4, "d", "c")));
            assertNull(store.accounts().named("ci"));
            store.apply(List.of(TestLog.entry(5, new Command.DeleteToken("a"))));
            assertEquals("b", store.accounts().named("ci").id());
            assertEquals("d", store.accounts().named("c").id());
        }
    }

    private static Entry create(long index, String id, String name) {
        return TestLog.entry(index, new Command.CreateToken(id, name, new byte[32], List.of(), 0, ""));
    }

    private static void revokeAndWrite(Store store, int times) {
        for (int i = 1; i <= times; i++) {
            long index = store.appliedIndex();
            store.apply(List.of(
                    TestLog.entry(index + 1, new Command.DeleteToken("t" + i)),
                    TestLog.entry(index + 2, TestLog.put("secret", "t" + i))));
        }
    }

    @ParameterizedTest
    @CsvSource({"8, revoke t, 3", "9, revoke t, 2", "8, at 2000, 3", "9, at 2000, 2"})
    void when_aTokenEndsBeforeItsCompactionIsApplied_then_level9RefusesIt(int level, String end, long compacted) {
        try (Store store = Store.open(folder.resolve("live"), "test", Rows.SMALL)) {
            Script script = new Script(store);
            Stream.of(
                            "level " + level,
                            "at 1000",
                            "token t ttl 500",
                            "put a 1",
                            "put a 2",
                            "by t 2 compact 2",
                            end,
                            "by t 2 compact 3")
                    .forEach(line -> script.run(List.of(line)));
            assertEquals(compacted, store.compactedRevision());
        }
    }

    @ParameterizedTest
    @CsvSource({"8, 2", "9, 0"})
    void when_authenticationIsOnBeforeACompactionIsApplied_then_level9RefusesIt(int level, long compacted) {
        try (Store store = Store.open(folder.resolve("live"), "test", Rows.SMALL)) {
            Script script = new Script(store);
            Stream.of("level " + level, "put a 1", "account 1 auth on", "compact 2")
                    .forEach(line -> script.run(List.of(line)));
            assertEquals(compacted, store.compactedRevision());
            assertTrue(script.run(List.of("compact 0")).startsWith("Compacted"), "a leader's empty entry");
        }
    }

    @ParameterizedTest
    @CsvSource({"STORED, 0101", "CLEARED, 0100"})
    void when_aStoreIsRestored_then_itKeepsAStoredRequirement_andForgetsThatItWasCleared(
            TokenRequirement before, String goldenRow) {
        Path live = folder.resolve("live");
        try (Store store = Store.open(live, "test", Rows.SMALL)) {
            store.apply(List.of(
                    TestLog.entry(1, new Command.RaiseLevel(Level.NEWEST)),
                    TestLog.entry(2, new Command.RequireTokens(before, false))));
        }

        RestoredStore.rebase(live, "new", 5, Rows.SMALL);
        RestoredStore.removeTokens(live, Rows.SMALL);

        try (Store store = Store.open(live, "new", Rows.SMALL)) {
            assertEquals(before == TokenRequirement.STORED, store.accounts().isOn());
            assertEquals(
                    goldenRow,
                    Rows.of(store, folder.resolve("rows")).get(Family.META).get("0f"));
        }
    }

    /** A node that starts serves stale reads before it has read its log again, and must not take authentication to be off. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_authenticationIsTurnedOn_then_aCrashDoesNotTurnItOff(boolean byUsers) throws IOException {
        Path live = folder.resolve("live");
        Path crashed = folder.resolve("crashed");
        try (Store store = Store.open(live, "test", Rows.SMALL)) {
            Command on = byUsers
                    ? new Command.ChangeAccounts(1, new AccountChange.Enable(true))
                    : new Command.RequireTokens(TokenRequirement.STORED, true);
            store.apply(List.of(TestLog.entry(1, new Command.RaiseLevel(Level.NEWEST)), TestLog.entry(2, on)));
            try (Stream<Path> files = Files.walk(live)) {
                for (Path file : files.toList()) {
                    Files.copy(file, crashed.resolve(live.relativize(file).toString()));
                }
            }
        }
        try (Store store = Store.open(crashed, "test", Rows.SMALL)) {
            assertTrue(store.accounts().isOn());
        }
    }
}
