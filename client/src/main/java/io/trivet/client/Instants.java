package io.trivet.client;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** Parses the API's times. Each record has one, and {@link Instant#parse} costs more than all its other fields. */
final class Instants {
    private static final int SECONDS_LENGTH = "2027-01-09T06:25:34Z".length();
    private static final int MILLIS_LENGTH = "2027-01-09T06:25:34.120Z".length();

    private Instants() {}

    /** @param text as {@link Instant#toString} writes it */
    static Instant parse(String text) {
        boolean isUsual = (text.length() == MILLIS_LENGTH || text.length() == SECONDS_LENGTH) && text.charAt(4) == '-';
        if (!isUsual) {
            return Instant.parse(text);
        }
        return LocalDateTime.of(
                        number(text, 0, 4),
                        number(text, 5, 7),
                        number(text, 8, 10),
                        number(text, 11, 13),
                        number(text, 14, 16),
                        number(text, 17, 19),
                        text.length() == MILLIS_LENGTH ? number(text, 20, 23) * 1_000_000 : 0)
                .toInstant(ZoneOffset.UTC);
    }

    private static int number(String text, int from, int to) {
        return Integer.parseInt(text, from, to, 10);
    }
}
