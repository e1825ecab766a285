package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sizes, durations and numbers as people type them. */
class QuantityTest {
    private static final ValueType<Long> SIZE = ValueType.size("1B", "2GiB");
    private static final ValueType<Duration> DURATION = ValueType.duration("1ms", "24h");
    private static final ValueType<Duration> SECONDS = ValueType.seconds("0s", "24h");
    private static final ValueType<Long> COUNT = ValueType.count(0, 2_000_000);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "1 MiB|1048576",
                "1mib|1048576",
                "1Mi|1048576",
                "1MB|1000000",
                "1mb|1000000",
                "1.5GiB|1610612736",
                "1.048576e+06|1048576",
                "0.125MiB|131072",
                "1_000_000|1000000",
                " 5 bytes |5",
                "1\u00a0MiB|1048576",
                "1\u202fMiB|1048576",
                "1.3KiB|1331",
                "0.001TB|1000000000"
            })
    void when_sizeHasOneMeaning_then_itIsRead(String text, long bytes) {
        assertEquals(bytes, SIZE.parse(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "5 s|5000",
                "5sec|5000",
                "5 seconds|5000",
                "2min|120000",
                "1d|86400000",
                "1.5h|5400000",
                "1.250s|1250",
                "010s|10000",
                "1h0m0s|3600000",
                "0.1w|60480000",
                "1h30m|5400000",
                "1h 30min|5400000",
                "5S|5000",
                "90_000 ms|90000",
                "500 msec|500"
            })
    void when_durationHasOneMeaning_then_itIsRead(String text, long millis) {
        assertEquals(Duration.ofMillis(millis), DURATION.parse(text));
        assertEquals(Duration.ofMillis(millis), SECONDS.parse(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"1_000|1000", "1e+06|1000000", "08|8"})
    void when_numberHasOneMeaning_then_itIsRead(String text, long number) {
        assertEquals(number, COUNT.parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", "1M", "64k", "3G", "1.000", "1.000B", "1.000.5", "1,5GiB", "x", "-1", "1 Mbit", "0x10", "1e99"
            })
    void when_textIsNoSize_then_adviceSaysHowToWriteOne(String text) {
        assertNull(SIZE.parse(text));
        assertEquals("write it like 512, 64KiB or 1GB", SIZE.advice().apply(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "10", "1h30", "1:30", "1M", "1,5h", "1.000ms", "90 000 ms", "-1s", "s", "2 months", "1s\n1s"
            })
    void when_textIsNoDuration_then_adviceSaysHowToWriteOne(String text) {
        assertNull(DURATION.parse(text));
        assertEquals("write it like 250ms, 90s or 1h30m", DURATION.advice().apply(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.000", "1,000", "1 000", "1.5", "-1", "1s", "\u0661"})
    void when_textIsNoInteger_then_itIsRefused(String text) {
        assertNull(COUNT.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "25h", "2 weeks", "9e+99w", "18446744073709551617ms"})
    void when_durationIsOutOfRange_then_itIsRefusedWithoutAdvice(String text) {
        assertNull(DURATION.parse(text));
        assertEquals("", DURATION.advice().apply(text));
    }

    @ParameterizedTest
    @CsvSource({"120,120000", "0,0", "2m,120000"})
    void when_flagBeganAsSeconds_then_numberAloneStillIsOne(String text, long millis) {
        assertEquals(Duration.ofMillis(millis), SECONDS.parse(text));
    }
}
