package io.trivet.server.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The grammar of numbers, sizes and durations in settings, flags and requests: a sum of numbers with units, such as {@code 1_000},
 * {@code 1.5 GiB} and {@code 1h30m}. Thread-safe.
 */
public final class Quantity {
    /** A number without a unit. */
    static final Quantity NUMBER = new Quantity(Map.of(), 1, "");
    /** A size, converted to bytes. */
    static final Quantity SIZE = new Quantity(sizes(), 1, "write it like 512, 64KiB or 1GB");
    /** A duration, converted to milliseconds. */
    static final Quantity DURATION = new Quantity(durations(), 0, "write it like 250ms, 90s or 1h30m");
    /** A {@link #DURATION} in which a number without a unit means seconds. */
    static final Quantity SECONDS = new Quantity(DURATION.units, 1_000, DURATION.advice);

    private static final int MAX_LENGTH = 60;
    private static final BigDecimal MAX_AMOUNT = BigDecimal.valueOf(Long.MAX_VALUE);

    /** Helm writes a million as {@code 1e+06}. */
    private static final Pattern PART =
            Pattern.compile("([0-9][0-9_]*+(?:\\.[0-9]++)?+(?:[eE]\\+[0-9]{1,2}+)?+)\\h?([A-Za-z]*)\\h?");

    private final Map<String, Long> units;
    private final long bareUnit;
    private final String advice;

    /** @param bareUnit the unit of a number that stands alone; 0 if only zero may */
    private Quantity(Map<String, Long> units, long bareUnit, String advice) {
        this.units = units;
        this.bareUnit = bareUnit;
        this.advice = advice;
    }

    /** Parses a duration, in whole milliseconds. Returns null if the text is none. */
    public static @Nullable Duration duration(String text) {
        Long millis = DURATION.parse(text);
        return millis == null ? null : Duration.ofMillis(millis);
    }

    /** The amount in the smallest unit, rounded down, and {@link Long#MAX_VALUE} at most. Null if the text is not such a quantity. */
    @Nullable Long parse(String text) {
        if (text.isEmpty() || text.length() > MAX_LENGTH) {
            return null;
        }
        BigDecimal sum = BigDecimal.ZERO;
        Matcher part = PART.matcher(text);
        for (int start = 0; start < text.length(); start = part.end()) {
            if (!part.region(start, text.length()).lookingAt()) {
                return null;
            }
            BigDecimal number = new BigDecimal(part.group(1).replace("_", ""));
            long unit = part.end(1) - start == text.length() ? bareUnit : unit(part.group(2));
            // The smallest unit has no fractions, so the point in 1.000 may separate thousands.
            if ((unit == 0 && !text.equals("0")) || (unit == 1 && number.scale() > 0)) {
                return null;
            }
            sum = sum.add(number.multiply(BigDecimal.valueOf(unit)));
        }
        return sum.min(MAX_AMOUNT).longValue();
    }

    /** Returns 0 for an unknown unit, and for M, which means months to some and minutes to others. */
    private long unit(String name) {
        return name.equals("M") ? 0 : units.getOrDefault(name.toLowerCase(Locale.ROOT), 0L);
    }

    /** How to write such a quantity; empty if the text is one. */
    String advice(String text) {
        return parse(text) == null ? advice : "";
    }

    /** There is no {@code k} or {@code G}: those are powers of 1024 for a JVM, and of 1000 for Kubernetes. */
    private static Map<String, Long> sizes() {
        Map<String, Long> units = new HashMap<>();
        put(units, 1, "b", "byte", "bytes");
        for (int power = 1; power <= 4; power++) {
            char prefix = "kmgt".charAt(power - 1);
            put(units, 1L << (10 * power), prefix + "ib", prefix + "i");
            put(units, (long) Math.pow(1_000, power), prefix + "b");
        }
        return units;
    }

    private static Map<String, Long> durations() {
        Map<String, Long> units = new HashMap<>();
        put(units, 1, "ms", "msec", "msecs", "millis", "millisecond", "milliseconds");
        put(units, 1_000, "s", "sec", "secs", "second", "seconds");
        put(units, 60_000, "m", "min", "mins", "minute", "minutes");
        put(units, 3_600_000, "h", "hr", "hrs", "hour", "hours");
        put(units, 86_400_000, "d", "day", "days");
        put(units, 604_800_000, "w", "week", "weeks");
        return units;
    }

    private static void put(Map<String, Long> units, long factor, String... spellings) {
        for (String spelling : spellings) {
            units.put(spelling, factor);
        }
    }
}
