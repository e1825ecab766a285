package io.trivet.server.cli.records;

import io.trivet.server.text.Text;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The notation for the prefix of a deletion, a permission or a quota. It ends with a slash, or else with a star that is not part of
 * it. A bare {@code shop} is refused, because it would also cover {@code shopping/}. The empty prefix has no notation,
 * because an unset shell variable would produce it. The web page's form for tokens has the same notation.
 */
public final class Prefixes implements ITypeConverter<String> {
    public static final String HELP =
            "A PREFIX ends with a slash, as shop/ does. For any other prefix, add a star: 'shop-*'.";

    @Override
    public String convert(String text) {
        if (text.isEmpty() || text.equals("*")) {
            throw new TypeConversionException("the prefix is empty, and would cover all keys");
        } else if (text.endsWith("*")) {
            return text.substring(0, text.length() - 1);
        } else if (!text.endsWith("/")) {
            String name = Text.line(text);
            throw new TypeConversionException(
                    "write " + name + "/, or '" + name + "*' for every key that starts with " + name);
        }
        return text;
    }

    /** The notation for a read, which may do without the star. With it, a read must cover the keys that a deletion does. */
    public static final class OfRead implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return text.endsWith("*") ? text.substring(0, text.length() - 1) : text;
        }
    }

    /** Formats a prefix for a terminal. */
    public static String format(String prefix) {
        return prefix.isEmpty() ? "(all keys)" : Text.line(prefix) + (prefix.endsWith("/") ? "" : "*");
    }
}
