package io.trivet.server.raft.takeover;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.TokenRequirement;
import io.trivet.statemachine.command.TokenVersion;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The token t was made by the entry 5, and expires at 1,000 ms. */
class LogTailTest {

    private static final TokenVersion VERSION = new TokenVersion("t", 5);
    private static final Token TOKEN =
            new Token("t", "t", new byte[32], List.of(), 5, "1s", ExpiryTime.from(0, 1_000), null, null);
    private static final Accounts WITH = new Accounts(
            new TreeMap<>(Map.of("t", TOKEN)), new TreeMap<>(), new TreeMap<>(), false, TokenRequirement.NONE, 1);

    private static LogTail tail(long applied, Map<Long, Command> changes) {
        return new LogTail(applied, List.of(), Membership.NONE, Membership.NONE, 0, 0, List.copyOf(changes.entrySet()));
    }

    @Test
    void when_theStoreHasSeenTheToken_then_itTellsWhetherThatHasEnded() {
        assertFalse(tail(5, Map.of()).isInvalid(VERSION, WITH, 999));
        assertTrue(tail(5, Map.of()).isInvalid(VERSION, WITH, 1_000));
        assertTrue(tail(6, Map.of()).isInvalid(VERSION, Accounts.NONE, 0));
        assertFalse(tail(4, Map.of()).isInvalid(VERSION, Accounts.NONE, 0), "the store is behind");
    }

    @Test
    void when_onlyTheLogHasTheRequirement_then_tokensAreOn_andNoTokenHasEnded() {
        LogTail stored = tail(5, Map.of(6L, new Command.RequireTokens(TokenRequirement.STORED, true)));
        LogTail cleared = tail(5, Map.of(6L, new Command.RequireTokens(TokenRequirement.CLEARED, false)));

        assertTrue(stored.mayEnableTokens());
        assertFalse(cleared.mayEnableTokens());
        assertFalse(stored.isInvalid(VERSION, WITH, 0));
    }

    @Test
    void when_onlyTheLogHasTheRevocation_then_theTokenHasEnded() {
        Command revocation = new Command.DeleteToken("t");

        assertTrue(tail(5, Map.of(6L, revocation)).isInvalid(VERSION, WITH, 0));
        assertTrue(tail(1, Map.of(6L, revocation)).isInvalid(VERSION, Accounts.NONE, 0));
        assertFalse(tail(5, Map.of(6L, new Command.DeleteToken("other"))).isInvalid(VERSION, WITH, 0));
    }
}
