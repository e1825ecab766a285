package io.trivet.statemachine.accounts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class TokenRowTest {
    private static final byte[] HASH = {7};
    private static final String HEAD = "00000001" + "6e" + "00000001" + "07" + "0000000000000005";

    @Test
    void when_tokensAreStored_then_bytesAreGolden() {
        List<Permission> allow = List.of(new Permission(Access.READ, false, new byte[] {'k'}));
        String limit = "00000000000003e8" + "00000000000003e9";
        requireRow(
                "01" + HEAD + "00000002" + "3173" + "01" + limit + "00000001" + "01" + "00" + "00000001" + "6b",
                new Token("i", "n", HASH, allow, 5, "1s", new ExpiryTime(1_000, 1_001), null, null));
        Token timed = new Token("i", "n", HASH, List.of(), 5, "1s", new ExpiryTime(1_000, 1_001), null, null);
        String fields = HEAD + "00000002" + "3173" + "01" + limit + "00000000";
        requireRow("01" + fields, timed.with(new WallDeadline(9, false)));
        requireRow("03" + fields + "0000000000000009", timed.with(new WallDeadline(9, true)));
        requireRow(
                "02" + HEAD + "00000000" + "00" + "00000000" + "00000001" + "07" + "00000009" + "00000001" + "00000001"
                        + "72",
                new Token("i", "n", HASH, new Login(HASH, 9, List.of("r")), 5));
    }

    @Test
    void when_aRangeHasALongEnd_then_thatCountsForTheMemory() {
        KeyRange range = new KeyRange(new byte[] {'a'}, new byte[5_000]);
        assertTrue(Token.bytes(List.of(new Permission(Access.READ, range))) > 5_000);
        assertEquals(
                Token.FIXED_BYTES + 1,
                Token.bytes(List.of(new Permission(Access.READ, true, new byte[] {'a'}))),
                "older members count the same");
    }

    private static void requireRow(String golden, Token token) {
        byte[] row = token.encode();
        assertEquals(golden, HexFormat.of().formatHex(row));
        assertEquals(golden, HexFormat.of().formatHex(Token.decode("i", row).encode()));
    }
}
