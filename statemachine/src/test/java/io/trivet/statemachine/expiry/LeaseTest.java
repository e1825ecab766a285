package io.trivet.statemachine.expiry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.statemachine.command.ExpiryTime;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class LeaseTest {
    private static final String ROW =
            "00000002" + "3173" + "00000000000003e8" + "00000000000003e9" + "00000002" + "0000000000000005";

    /** Stores from before there were tokens have the first. */
    @Test
    void when_leaseIsEncoded_then_bytesAreGolden() {
        requireRow("01" + ROW, "");
        requireRow("02" + ROW + "00000001" + "69", "i");
    }

    private static void requireRow(String golden, String token) {
        Lease lease = new Lease(7, "1s", new ExpiryTime(1_000, 1_001), 2, 5, token);
        assertEquals(golden, HexFormat.of().formatHex(lease.encode()));
        assertEquals(lease, Lease.decode(7, HexFormat.of().parseHex(golden)));
    }
}
