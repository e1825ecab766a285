package io.trivet.server.text;

import java.util.Locale;
import java.util.function.IntFunction;

/** Shows keys and values, whatever they hold, in one line, and such that a terminal only prints them. */
public final class Text {
    private Text() {}

    /** A key as a part of a line. */
    public static String line(String key) {
        return visible(key.replace("\\", "\\\\"), "");
    }

    /**
     * Writes control characters and bytes that are no text as C does: {@code \n}, <code>\x1b</code>. Marks that turn the direction of
     * writing count too, as what follows them is not what it looks like.
     *
     * @param text from the client's {@code Keys.of}
     * @param allowed characters to leave as they are
     */
    public static String visible(String text, String allowed) {
        return visible(text, allowed, Text::escaped);
    }

    /** The same JSON, in which no character does anything to a terminal. */
    public static String json(String json) {
        return visible(json, "\n\t", character -> String.format(Locale.ROOT, "\\u%04x", character));
    }

    private static String visible(String text, String allowed, IntFunction<String> escape) {
        StringBuilder visible = new StringBuilder(text.length());
        text.codePoints().forEach(character -> {
            if (allowed.indexOf(character) >= 0 || isHarmless(character)) {
                visible.appendCodePoint(character);
            } else {
                visible.append(escape.apply(character));
            }
        });
        return visible.toString();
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
                // a byte that is no text stands as U+DC80 to U+DCFF
                character < 0x80 || Character.getType(character) == Character.SURROGATE
                        ? String.format(Locale.ROOT, "\\x%02x", character & 0xFF)
                        : String.format(Locale.ROOT, "\\u%04x", character);
        };
    }
}
