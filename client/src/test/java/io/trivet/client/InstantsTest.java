package io.trivet.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;

class InstantsTest {
    @Test
    void when_anInstantIsWritten_then_itIsParsedBack_atEveryPrecision() {
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            long seconds =
                    random.nextLong() >> (10 + random.nextInt(40)); // years of up to nine digits, and before 1970
            for (int unit : new int[] {1, 1000, 1_000_000, 1_000_000_000}) {
                Instant instant = Instant.ofEpochSecond(seconds, random.nextInt(1_000_000_000) / unit * unit);
                assertEquals(instant, Instants.parse(instant.toString()));
            }
        }
    }
}
