package io.trivet.bench.load.pair;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** What is measured of a line. Less is better. */
enum Figure {
    CPU_MICROS("CPU time", "us"),
    ALLOCATED_KB("allocated", "KB"),
    MEDIAN_MILLIS("median", "ms"),
    P99_MILLIS("p99", "ms"),
    /** The median time from a set's response to its event. A faster write cannot hide a late event in it. */
    EVENT_LAG_MILLIS("event lag", "ms"),
    /**
     * The compilers' CPU time during a whole line. Like the periodic work, it is excluded from the CPU time per
     * operation.
     */
    COMPILER_SECONDS("JIT compilers", "s"),
    PERIODIC_SECONDS("integrity checks and monitor", "s");

    /** The figures that are compared between builds, on the lines that have them. */
    static final Set<Figure> JUDGED = Collections.unmodifiableSet(EnumSet.range(CPU_MICROS, EVENT_LAG_MILLIS));

    private final String title;
    private final String unit;

    Figure(String title, String unit) {
        this.title = title;
        this.unit = unit;
    }

    String title() {
        return title;
    }

    /** Formats a value with its unit. */
    String format(double value) {
        return String.format(Locale.ROOT, value >= 100 ? "%.0f %s" : value >= 10 ? "%.1f %s" : "%.2f %s", value, unit);
    }

    /** Returns its name in {@code result.json}. */
    @JsonValue
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
