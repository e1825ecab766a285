package io.trivet.server.text;

import java.util.Locale;
import java.util.function.IntFunction;

/** Escapes arbitrary keys and values, so that they fit on one line and cannot control a terminal. */
public final class Text {
    private Text() {}

    /** Escapes a key for use within a line. */
    public static String line(String key) {
        return visible(key.replace("\\", "\\\\"), "");
    }

    /**
     * Escapes control characters and non-text bytes as C does: {@code \n}, <code>\x1b</code>. Bidirectional control
     * characters are escaped too, as they disguise the text after them.
     *
     * @param text from the client's {@code Keys.of}
     * @param allowed characters to leave as they are
     */
    public static String visible(String text, String allowed) {
        return visible(text, allowed, Text::escaped);
    }

    /** Returns equivalent JSON in which no character can control a terminal. */
    public static String json(String json) {
        return visible(json, "\n\t", character -> String.format(Locale.ROOT, "\\u%04x", character));
    }

    private static String visible(String text, String allowed, IntFunction<String> escape) {
        StringBuilder visible = new StringBuilder(0);
        int copied = 0;
        for (int i = 0; i < text.length(); ) {
            int character = text.codePointAt(i);
            int next = i + Character.charCount(character);
            if (!isPrintableAscii(character) && !isHarmless(character) && allowed.indexOf(character) < 0) {
                visible.append(text, copied, i).append(escape.apply(character));
                copied = next;
            }
            i = next;
        }
        return copied == 0 ? text : visible.append(text, copied, text.length()).toString();
    }

    /** Spares most characters the lookup of their type. */
    private static boolean isPrintableAscii(int character) {
        return character >= ' ' && character <= '~';
    }

    private static boolean isHarmless(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL, Character.SURROGATE, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                false;
            case Character.FORMAT -> !turnsDirection(character);
            default -> true;
        };
    }

    private static boolean turnsDirection(int character) {
        return character == 0x061C
                || (character >= 0x200E && character <= 0x200F)
                || (character >= 0x202A && character <= 0x202E)
                || (character >= 0x2066 && character <= 0x2069);
    }

    private static String escaped(int character) {
        return switch (character) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default ->
                // a non-text byte is represented as U+DC80 to U+DCFF
                character < 0x80 || Character.getType(character) == Character.SURROGATE
                        ? String.format(Locale.ROOT, "\\x%02x", character & 0xFF)
                        : String.format(Locale.ROOT, "\\u%04x", character);
        };
    }
}
