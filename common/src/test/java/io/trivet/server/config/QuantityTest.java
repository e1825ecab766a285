package io.trivet.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
                "1,5 GiB|1610612736",
                "0.125MiB|131072",
                "1_000_000|1000000",
                "1 000 000|1000000",
                "1.000.000 B|1000000",
                " 5 bytes |5",
                "1\u00a0MiB|1048576",
                "1\u202fMiB|1048576",
                "\uff11\uff2d\uff42|1000000",
                "\u0661 KiB|1024",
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
                "0,5s|500",
                "1h30m|5400000",
                "1h 30min|5400000",
                "5S|5000",
                "1M|60000",
                "90 000 ms|90000",
                "500 msec|500"
            })
    void when_durationHasOneMeaning_then_itIsRead(String text, long millis) {
        assertEquals(Duration.ofMillis(millis), DURATION.parse(text));
        assertEquals(Duration.ofMillis(millis), SECONDS.parse(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"1_000|1000", "1 000 000|1000000", "1,000,000|1000000", "1e+06|1000000", "08|8"})
    void when_numberHasOneMeaning_then_itIsRead(String text, long number) {
        assertEquals(number, COUNT.parse(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1M|write 1MiB or 1MB",
                "64k|write 64KiB or 64KB",
                "1.500MiB|write 1572864 or 1500MiB",
                "3G|",
                "1.000.5|",
                "x|",
                "-1|",
                "1 Mbit|",
                "3GB|",
                "0x10|",
                "1e99|"
            })
    void when_sizeIsRefused_then_adviceSaysHowToWriteIt(String text, String advice) {
        assertNull(SIZE.parse(text));
        assertEquals(advice == null ? "" : advice, SIZE.advice().apply(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10|write 10s or 10ms",
                "1:30|",
                "1.250s|write 1250ms or 1250s",
                "100000|write 100000ms",
                "2 weeks|"
            })
    void when_durationIsRefused_then_adviceSaysHowToWriteIt(String text, String advice) {
        assertNull(DURATION.parse(text));
        assertEquals(advice == null ? "" : advice, DURATION.advice().apply(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"1.000|write 1 or 1000", "0755|write 755 or 493", "1.5|", "-1|"})
    void when_numberIsRefused_then_adviceSaysHowToWriteIt(String text, String advice) {
        assertNull(COUNT.parse(text));
        assertEquals(advice == null ? "" : advice, COUNT.advice().apply(text));
    }

    @ParameterizedTest
    @CsvSource({"120,120000", "0,0", "2m,120000"})
    void when_flagBeganAsSeconds_then_numberAloneStillIsOne(String text, long millis) {
        assertEquals(Duration.ofMillis(millis), SECONDS.parse(text));
    }
}
