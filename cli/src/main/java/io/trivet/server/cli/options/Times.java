package io.trivet.server.cli.options;

import io.trivet.server.config.Quantity;
import io.trivet.server.text.Durations;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses times as people type them. It never guesses a time zone, or the order of day and month. */
public final class Times {
    private static final String CLOCK =
            "(?<hour>\\d{1,2}):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d+))?)?(?: ?(?<half>[ap]m)\\b)?";
    private static final String ZONE = "(?: ?(?<zone>[a-z+-].*?))??";
    private static final String WEEKDAY = "(?:(?<weekday>(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*),? )?";
    private static final String MONTH = "(?<month>[a-z]{3,9})";

    /**
     * The formats with a date: ISO 8601, optionally after a weekday as systemd prints it; its compact form;
     * {@code date}; {@code date -R}; {@code git log}.
     */
    private static final List<Pattern> DATED = Stream.of(
                    WEEKDAY + "(?<year>\\d{4})[-/](?<month>\\d\\d?)[-/](?<day>\\d\\d?)(?:[t_]|,? )" + CLOCK + ZONE,
                    WEEKDAY + "(?<year>\\d{4})(?<month>\\d\\d)(?<day>\\d\\d)[t ](?<hour>\\d\\d)(?<minute>\\d\\d)"
                            + "(?:(?<second>\\d\\d)(?:[.,](?<fraction>\\d+))?)?(?<half>)" + ZONE,
                    WEEKDAY + MONTH + " (?<day>\\d\\d?) " + CLOCK + ZONE + " (?<year>\\d{4})",
                    WEEKDAY + "(?<day>\\d\\d?) " + MONTH + " " + CLOCK + ZONE + " (?<year>\\d{4})",
                    WEEKDAY + "(?<day>\\d\\d?) " + MONTH + ",? (?<year>\\d{4}),? " + CLOCK + ZONE,
                    WEEKDAY + MONTH + " (?<day>\\d\\d?),? (?<year>\\d{4}),? " + CLOCK + ZONE,
                    WEEKDAY + MONTH + " (?<day>\\d\\d?) " + CLOCK + " (?<year>\\d{4})" + ZONE)
            .map(Times::pattern)
            .toList();

    private static final Pattern UNDATED = pattern("(?:(?<day>today|yesterday) )?" + CLOCK + ZONE);
    private static final Pattern EPOCH = pattern("@(\\d{1,11})(?:[.,](\\d+))?");
    private static final Pattern AGO = pattern("(\\d.*) ago");

    /** An offset may have a name after it, as Go and Java print it. */
    private static final Pattern OFFSET =
            pattern("(?:utc|gmt)? ?([+-])(\\d\\d?)(?::?(\\d\\d))?(?: [a-z]{3,5}| ?\\(.*\\)|\\[.*\\])?");

    /** The abbreviations that mean the same offset worldwide. CST, IST, BST and PST do not. */
    private static final Map<String, Integer> HOURS_EAST = Map.ofEntries(
            Map.entry("Z", 0),
            Map.entry("UT", 0),
            Map.entry("UTC", 0),
            Map.entry("GMT", 0),
            Map.entry("WET", 0),
            Map.entry("WEST", 1),
            Map.entry("CET", 1),
            Map.entry("CEST", 2),
            Map.entry("EET", 2),
            Map.entry("EEST", 3),
            Map.entry("MSK", 3),
            Map.entry("JST", 9),
            Map.entry("KST", 9),
            Map.entry("AEST", 10),
            Map.entry("AEDT", 11),
            Map.entry("NZST", 12),
            Map.entry("NZDT", 13),
            Map.entry("EDT", -4),
            Map.entry("EST", -5),
            Map.entry("MDT", -6),
            Map.entry("PDT", -7));

    private Times() {}

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }

    /**
     * Reads a time, in whole milliseconds.
     *
     * @throws IllegalArgumentException with a message for the operator
     */
    static Instant parse(String typed, Instant now) {
        String text = tidied(typed);
        try {
            return read(text, now).truncatedTo(ChronoUnit.MILLIS);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("'" + text + "' is no valid time: " + e.getMessage(), e);
        }
    }

    /** Whether a valid time is relative to now, such as {@code 10m ago}. */
    public static boolean isRelative(String typed) {
        return AGO.matcher(tidied(typed)).matches();
    }

    private static String tidied(String typed) {
        return typed.replaceAll("[\\s\\h\\p{Cf}]+", " ").replace('\u2212', '-').strip();
    }

    private static Instant read(String text, Instant now) {
        Matcher epoch = EPOCH.matcher(text);
        Matcher ago = AGO.matcher(text);
        Matcher undated = UNDATED.matcher(text);
        if (epoch.matches()) {
            return Instant.ofEpochSecond(Long.parseLong(epoch.group(1)), nanos(epoch.group(2)));
        } else if (ago.matches()) {
            return now.minus(duration(ago.group(1)));
        } else if (undated.matches()) {
            ZoneId zone = zone(undated.group("zone"), text, text);
            LocalDate day = LocalDate.ofInstant(now, zone)
                    .minusDays("yesterday".equalsIgnoreCase(undated.group("day")) ? 1 : 0);
            return instant(day.atTime(clock(undated)), zone);
        }
        for (Pattern form : DATED) {
            Matcher dated = form.matcher(text);
            if (dated.matches()) {
                LocalDateTime local = date(dated).atTime(clock(dated));
                return instant(
                        local, zone(dated.group("zone"), text, local.toString().replace('T', ' ')));
            }
        }
        throw new IllegalArgumentException("'" + text + "' " + whyNot(text));
    }

    private static String whyNot(String text) {
        if (text.matches("\\d\\d?[./-]\\d\\d?[./-]\\d\\d.*")) {
            return "does not tell the day from the month; begin with the year, as in '2026-12-31 14:05 UTC'";
        } else if (text.matches("\\d{4}-\\d\\d-\\d\\d")) {
            return "has no time of day and no zone; write '" + text + " 00:00 UTC', for example";
        } else if (text.matches("(?i)now|latest")) {
            return "is no time in the past; for the end of an archive, extract takes --latest";
        } else if (text.matches("@?\\d{9,}")) {
            return "is no time; seconds since 1970 are written as @1767189900";
        }
        return "is no time; write one " + TimeConverter.EXAMPLES;
    }

    private static Duration duration(String text) {
        Duration duration = Quantity.duration(text);
        if (duration == null) {
            throw new DateTimeException("the units are ms, s, m, h, d and w, as in '1h30m ago'");
        }
        return duration;
    }

    private static LocalDate date(Matcher form) {
        LocalDate date = LocalDate.of(
                Integer.parseInt(form.group("year")), month(form.group("month")), Integer.parseInt(form.group("day")));
        String weekday = form.group("weekday");
        if (weekday != null && !date.getDayOfWeek().name().startsWith(weekday.toUpperCase(Locale.ROOT))) {
            throw new DateTimeException(date + " is no " + weekday);
        }
        return date;
    }

    private static Month month(String text) {
        if (Character.isDigit(text.charAt(0))) {
            return Month.of(Integer.parseInt(text));
        }
        return Stream.of(Month.values())
                .filter(month -> month.name().startsWith(text.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new DateTimeException(text + " is no English name of a month"));
    }

    private static LocalTime clock(Matcher form) {
        int hour = Integer.parseInt(form.group("hour"));
        String half = form.group("half");
        if (half != null && !half.isEmpty()) {
            hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12
                    + (half.equalsIgnoreCase("pm") ? 12 : 0);
        }
        String second = form.group("second");
        return LocalTime.of(
                hour,
                Integer.parseInt(form.group("minute")),
                second == null ? 0 : Integer.parseInt(second),
                nanos(form.group("fraction")));
    }

    private static int nanos(@Nullable String fraction) {
        return fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9));
    }

    /** @param local the time without its zone, for the message */
    private static ZoneId zone(@Nullable String name, String text, String local) {
        if (name == null) {
            throw new IllegalArgumentException("'" + text + "' has no time zone; add one, as in '" + local + " UTC', '"
                    + local + " +01:00' or '" + local + " Europe/Berlin'");
        }
        Integer hours = HOURS_EAST.get(name.toUpperCase(Locale.ROOT));
        Matcher offset = OFFSET.matcher(name);
        if (hours != null) {
            return ZoneOffset.ofHours(hours);
        } else if (offset.matches()) {
            int sign = offset.group(1).equals("-") ? -1 : 1;
            int minutes = offset.group(3) == null ? 0 : Integer.parseInt(offset.group(3));
            return ZoneOffset.ofHoursMinutes(sign * Integer.parseInt(offset.group(2)), sign * minutes);
        }
        return ZoneId.getAvailableZoneIds().stream()
                .filter(id -> id.contains("/") && id.equalsIgnoreCase(name))
                .findAny()
                .map(ZoneId::of)
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "the zone '" + name
                                        + "' is ambiguous or unknown; use UTC, an offset such as -06:00, or a name such as America/Chicago"));
    }

    private static Instant instant(LocalDateTime local, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (offsets.isEmpty()) {
            throw new IllegalArgumentException("the clocks of " + zone + " skip " + local + "; use UTC or an offset");
        } else if (offsets.size() > 1) {
            throw new IllegalArgumentException("the clocks of " + zone + " show " + local + " twice; write " + local
                    + offsets.get(0) + " for the first time, or " + local + offsets.get(1));
        }
        return local.toInstant(offsets.get(0));
    }

    /** Formats how long ago a time was, such as {@code 3m 20s ago}. */
    public static String age(Instant time, Instant now) {
        return Durations.format(Duration.between(time, now).abs())
                + (time.isAfter(now) ? " ahead of this machine's clock" : " ago");
    }
}
