package io.trivet.server.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.config.Quantity;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "-5000, 0s",
        "0, 0s",
        "250, 250ms",
        "1099, 1s",
        "12499, 12.4s",
        "60000, 1m",
        "200999, 3m 20s",
        "10859000, 3h",
        "90100000, 1d 1h"
    })
    void when_aDurationIsFormatted_then_aFlagAcceptsIt(long millis, String text) {
        assertEquals(text, Durations.format(Duration.ofMillis(millis)));
        assertEquals(text, Durations.format(Objects.requireNonNull(Quantity.duration(text))));
    }
}
