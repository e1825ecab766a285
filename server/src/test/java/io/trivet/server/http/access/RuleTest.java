package io.trivet.server.http.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.server.auth.Authorization;
import io.trivet.server.auth.Authorizations;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Response;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each rule asks of a token, before a call and after it. */
class RuleTest {

    private static final byte[] KEY = {'k'};
    private static final Response DONE = Response.empty(204, Map.of());
    private static final Map<String, Permission> TOKENS = Map.of(
            "read-key", new Permission(Access.READ, false, KEY),
            "write-key", new Permission(Access.WRITE, false, KEY),
            "write-prefix", new Permission(Access.WRITE, true, KEY),
            "read-all", new Permission(Access.READ, KeyRange.ALL),
            "backup", new Permission(Access.BACKUP, null),
            "operate", new Permission(Access.OPERATE, null),
            "admin", new Permission(Access.ADMIN, null));

    private final Authorization ended = Authorizations.of(() -> false);

    @ParameterizedTest
    @CsvSource({
        "READ_KEY, admin read-all read-key write-key write-prefix",
        "WRITE_KEY, admin write-key write-prefix",
        "WRITE_PREFIX, admin write-prefix",
        "READ_ALL, admin read-all",
        "OPERATE, admin operate",
        "OPERATE_ALONE, admin operate",
        "BACKUP, admin backup operate",
        "ADMIN, admin"
    })
    void when_aCallHasARule_then_onlyTheseTokensPass(Rule rule, String passing) {
        assertEquals(
                passing,
                TOKENS.keySet().stream()
                        .filter(name -> passes(rule, TOKENS.get(name)))
                        .sorted()
                        .collect(Collectors.joining(" ")));
    }

    private static boolean passes(Rule rule, Permission permission) {
        try {
            rule.check(Authorizations.of(() -> true, permission), KEY);
            return true;
        } catch (FailureException refused) {
            return false;
        }
    }

    @Test
    void when_aTokenEndsDuringARead_then_neitherItsResultNorItsFailureIsSent() {
        RuntimeException missing = new IllegalArgumentException("there is no such key");
        assertThrows(FailureException.class, () -> Rule.READ_KEY.checked(DONE, null, ended, false));
        assertThrows(FailureException.class, () -> Rule.READ_KEY.checked(null, missing, ended, false));

        Response inParts = DONE.with(new Body.InParts(new AuthorizedParts(null, ended), task -> {}, null));
        assertThrows(FailureException.class, () -> Rule.READ_KEY.checked(inParts, null, ended, false));
        Body sent =
                Rule.READ_KEY.checked(inParts, null, Authorizations.ALL, false).body();
        assertInstanceOf(AuthorizedParts.class, ((Body.InParts) sent).parts());
    }

    @Test
    void when_aTokenEndsAfterAChange_then_theClientStillLearnsTheOutcome() {
        RuntimeException unknown = FailureException.unknown("");
        assertSame(DONE, Rule.WRITE_KEY.checked(DONE, null, ended, true));
        assertSame(DONE, Rule.OPERATE.checked(DONE, null, ended, false));
        assertSame(DONE, Rule.OPEN.checked(DONE, null, ended, false));
        assertThrows(CompletionException.class, () -> Rule.WRITE_KEY.checked(null, unknown, ended, true));
        assertThrows(CompletionException.class, () -> Rule.OPERATE.checked(null, unknown, ended, false));
    }

    @Test
    void when_aHandlerChecksNoPermission_then_itsResponseIsNotSent() {
        Authorization caller = Authorizations.of(() -> true);
        assertThrows(IllegalStateException.class, () -> Rule.IN_HANDLER.checked(DONE, null, caller, false));

        assertThrows(FailureException.class, () -> caller.requireAdminOr(false));
        Authorization owner = Authorizations.of(() -> true);
        owner.requireAdminOr(true);
        assertSame(DONE, Rule.IN_HANDLER.checked(DONE, null, owner, false));
    }

    @Test
    void when_noLeaderHasConfirmedAToken_then_itGetsNoData_butStillLearnsOfTheNode() {
        Authorization caller = Authorizations.unconfirmed();
        RuntimeException missing = new IllegalArgumentException("there is no such key");
        assertThrows(FailureException.class, () -> Rule.READ_KEY.checked(DONE, null, caller, false));
        assertThrows(FailureException.class, () -> Rule.READ_KEY.checked(null, missing, caller, false));

        for (Rule rule : List.of(Rule.ANY_TOKEN, Rule.OPERATE_ALONE)) {
            assertSame(DONE, rule.checked(DONE, null, caller, false));
            assertThrows(CompletionException.class, () -> rule.checked(null, missing, caller, false));
        }
        for (Throwable cause : List.of(FailureException.noLeader(""), FailureException.late(""))) {
            assertSame(
                    cause,
                    assertThrows(CompletionException.class, () -> Rule.READ_KEY.checked(null, cause, caller, false))
                            .getCause());
        }
    }
}
