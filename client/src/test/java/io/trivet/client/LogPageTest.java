package io.trivet.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.admin.LogPage;
import io.trivet.client.http.LogPageParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LogPageTest {
    private static final byte[] GOLDEN = HexFormat.of()
            .parseHex("01" + "0000000163" + "0000000169"
                    + "00000000000003e8" + "0000000000000009" + "0000000000000004"
                    + "05" + "0000000000000006" + "0000000000000002" + "0000000000000064"
                    + "00000001" + "0000000000000008" + "0000000000000003" + "000000020a0b");

    @Test
    void when_bytesAreThoseOfTheFirstVersion_then_theyAreRead() throws IOException {
        LogPage.Entry entry = new LogPage.Entry(8, 3, ByteBuffer.wrap(new byte[] {10, 11}));
        assertEquals(
                new LogPage(
                        "c",
                        "i",
                        Instant.ofEpochSecond(1),
                        new LogPage.Previous(6, 2, 100),
                        List.of(entry),
                        9,
                        true,
                        4,
                        false),
                LogPageParser.parse(GOLDEN));
    }

    @Test
    void when_aBodyHasAnyOtherLength_then_itIsRefused() {
        for (int length = 0; length < GOLDEN.length + 30; length++) {
            byte[] body = Arrays.copyOf(GOLDEN, length);
            if (length != GOLDEN.length) {
                assertThrows(IOException.class, () -> LogPageParser.parse(body));
            }
        }
    }

    @Test
    void when_aProxyEndsTheBodyEarly_then_theCallFails() throws Exception {
        try (FakeNode node = new FakeNode(FakeNode.answer(200, "\1\0"));
                TrivetClient client = Clients.of(Duration.ofMinutes(1), node.uri())) {
            TrivetException failure = assertThrows(
                    TrivetException.class, () -> client.log(OptionalLong.of(5), true, Duration.ofMinutes(1)));

            assertEquals("the log from " + node.uri() + " is truncated", failure.getMessage());
            assertTrue(node.take().line().startsWith("GET /v1/log?after=5&consistency=stale&timeout="));
        }
    }
}
