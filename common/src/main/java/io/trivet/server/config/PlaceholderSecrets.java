package io.trivet.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Recognizes what a template, a script or a slip leaves where a secret belongs. Such a token is easy to guess. */
final class PlaceholderSecrets {
    /** What YAML, Python, Go, Ruby and JavaScript write for a missing value, and the values of a switch. */
    private static final Pattern NO_VALUE =
            Pattern.compile("~|none|null|nil|undefined|true|false|yes|no|on|off", Pattern.CASE_INSENSITIVE);

    private static final Pattern VARIABLE = Pattern.compile("[A-Z_]*ROOT_TOKEN[A-Z_]*");

    /** Random bytes in base64 may have slashes too, but have capital letters, and no other punctuation of paths. */
    private static final Pattern BASE64 = Pattern.compile("(?=.*[A-Z])[A-Za-z0-9+/]+=*");

    private PlaceholderSecrets() {}

    /** Whether a text stands for a value that is missing. */
    static boolean isPlaceholder(String text) {
        return NO_VALUE.matcher(text).matches() || VARIABLE.matcher(text).matches();
    }

    /** Whether a text of a token's characters is meant as the path of a file. */
    static boolean isPath(String token) {
        Path path = Path.of(token);
        return (token.contains("/") && !BASE64.matcher(token).matches())
                || Files.isRegularFile(path)
                || beginsWithDirectory(path);
    }

    /** The file may be absent. Random bytes in base64 begin like {@code /run/} once in a billion times. */
    private static boolean beginsWithDirectory(Path path) {
        return path.getNameCount() > 1
                && Files.isDirectory(path.isAbsolute() ? Path.of("/" + path.getName(0)) : path.getName(0));
    }
}
