package io.trivet.server.text;

import java.time.Duration;

/** Formats durations for people, in the grammar that settings and flags accept. */
public final class Durations {
    private Durations() {}

    /** Formats a duration like {@code 250ms}, {@code 1.5s}, {@code 3m 20s} or {@code 2d}. It rounds down, and a negative one is 0s. */
    public static String format(Duration time) {
        if (time.toDays() > 0) {
            return time.toDays() + "d" + rest(time.toHoursPart(), "h");
        } else if (time.toHours() > 0) {
            return time.toHours() + "h" + rest(time.toMinutesPart(), "m");
        } else if (time.toMinutes() > 0) {
            return time.toMinutes() + "m" + rest(time.toSecondsPart(), "s");
        } else if (time.toSeconds() > 0) {
            int tenths = time.toMillisPart() / 100;
            return time.toSeconds() + (tenths == 0 ? "" : "." + tenths) + "s";
        }
        return time.toMillis() > 0 ? time.toMillis() + "ms" : "0s";
    }

    private static String rest(int amount, String unit) {
        return amount == 0 ? "" : " " + amount + unit;
    }
}
