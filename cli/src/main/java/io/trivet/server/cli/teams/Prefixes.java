package io.trivet.server.cli.teams;

import io.trivet.server.text.Text;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The notation for the prefix of a permission or a quota. It ends with a slash, or else with a star that is not part of
 * it. A bare {@code shop} is refused, because it would also cover {@code shopping/}. The empty prefix has no notation,
 * because an unset shell variable would produce it.
 */
final class Prefixes implements ITypeConverter<String> {
    static final String HELP = "A PREFIX ends with a slash, as shop/ does. For any other prefix, add a star: 'shop-*'.";

    @Override
    public String convert(String text) {
        if (text.isEmpty() || text.equals("*")) {
            throw new TypeConversionException("the prefix is empty; all keys have an option of their own");
        } else if (text.endsWith("*")) {
            return text.substring(0, text.length() - 1);
        } else if (!text.endsWith("/")) {
            String name = Text.line(text);
            throw new TypeConversionException(
                    "write " + name + "/, or '" + name + "*' for every key that starts with " + name);
        }
        return text;
    }

    /** Formats a prefix for a terminal. */
    static String format(String prefix) {
        return prefix.isEmpty() ? "(all keys)" : Text.line(prefix) + (prefix.endsWith("/") ? "" : "*");
    }
}
