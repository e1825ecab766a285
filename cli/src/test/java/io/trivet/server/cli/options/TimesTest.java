package io.trivet.server.cli.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {
    private static final Instant NOW = Instant.parse("2026-12-31T23:30:00Z");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-12-31T14:05:00.000Z",
                "2026-12-31t14:05z",
                " 2026-12-31  14:05 utc\r\n",
                "2026-12-31 14:05:00,0009UTC",
                "2026-12-31T15:05+01:00",
                "2026-12-31 15:05:00 +0100",
                "2026-12-31 15:05+01",
                "2026-12-31 10:35 -03:30",
                "2026-12-31 15:05 UTC+1",
                "2026-12-31 15:05 Europe/Berlin",
                "2026-12-31 9:05 america/new_york",
                "2026-12-31T15:05+01:00[Europe/Berlin]",
                "2026-12-31 15:05:00 +0100 CET",
                "2026/12/31 14:05:00 GMT",
                "20261231T140500.000Z",
                "20261231T1505+0100",
                "Thu Dec 31 14:05:00 UTC 2026",
                "Thu Dec 31 03:05:00 PM CET 2026",
                "Thu Dec 31 11:05:00 -03 2026",
                "Thu 31 Dec 14:05:00 GMT 2026",
                "Thu 31 Dec 2026 02:05:00 PM UTC",
                "Thu, 31 Dec 2026 15:05:00 +0100",
                "Thu Dec 31 15:05:00 2026 +0100",
                "Thu 2026-12-31 14:05:00 UTC",
                "December 31, 2026 2:05\u202fpm UTC",
                "@1798725900",
                "565m ago",
                "9h25m ago",
                "9 hours 25 Minutes ago",
                "14:05 UTC",
                "14:05Z",
                "today 14:05:00 +00",
                "yesterday 23:05 Asia/Tokyo"
            })
    void when_aTimeIsTypedInAnyUsualWay_then_itIsTheSame(String typed) {
        assertEquals(Instant.parse("2026-12-31T14:05:00Z"), Times.parse(typed, NOW));
    }

    @Test
    void when_aTimeHasAFraction_then_itsMillisecondsCount() {
        assertEquals(Instant.parse("2026-12-31T14:05:00.120Z"), Times.parse("@1798725900.12", NOW));
        assertEquals(Instant.parse("2026-12-31T14:05:00.123Z"), Times.parse("2026-12-31T14:05:00.1239999999Z", NOW));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            2026-12-31T14:05:07            | has no time zone; add one, as in '2026-12-31 14:05:07 UTC'
            14:05                          | has no time zone; add one, as in '14:05 UTC'
            2:05 pm                        | has no time zone; add one, as in '2:05 pm UTC'
            20261231T140500                | has no time zone
            Thu Dec 31 14:05:00 2026       | has no time zone
            2026-12-31                     | '2026-12-31 00:00 UTC'
            2026-12-31 14:05 CST           | 'CST' is ambiguous
            Thu Dec 31 14:05:00 IST 2026   | 'IST' is ambiguous
            2026-12-31 14:05 Europe/Berlim | unknown
            2026-03-29 02:30 Europe/Berlin | skip
            2026-10-25 02:30 Europe/Berlin | write 2026-10-25T02:30+02:00 for the first time, or 2026-10-25T02:30+01:00
            01/02/2026 14:05 UTC           | the day from the month
            01.02.2026 14:05 UTC           | the day from the month
            2026-02-30 14:05 UTC           | no valid time
            2026-12-31 25:05 UTC           | no valid time
            2026-12-31 14:05 +25           | no valid time
            Fri Dec 31 14:05:00 UTC 2026   | is no Fri
            1798725900                     | @1767189900
            @1798725900000                 | seconds since 1970
            2 months ago                   | the units are
            soon                           | such as
            """)
    void when_aTimeIsInDoubt_then_theMessageSaysWhy(String typed, String why) {
        String message = assertThrows(IllegalArgumentException.class, () -> Times.parse(typed, NOW))
                .getMessage();

        assertTrue(message.contains(why), message);
    }

    @Test
    void when_anAgeIsPrinted_then_itHasTwoUnits() {
        assertEquals("3m 20s ago", Times.age(NOW.minusSeconds(200), NOW));
        assertEquals("1d 1h ago", Times.age(NOW.minusSeconds(90_100), NOW));
        assertEquals("5s ahead of this machine's clock", Times.age(NOW.plusSeconds(5), NOW));
    }
}
