package io.trivet.server.text;

import java.util.Locale;

/** Formats sizes for people. */
public final class Sizes {
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};

    private Sizes() {}

    /** Formats a size like {@code 512 B} or {@code 1.5 MiB}. */
    public static String format(long bytes) {
        int unit = 0;
        double size = (double) bytes;
        while (size >= 1024 && unit < UNITS.length - 1) {
            size /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", size, UNITS[unit]);
    }
}
