package io.trivet.server.config;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Secret;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the text of a setting to a value. YAML's own types are ignored, so a value means the same with and without
 * quotes, and in {@code --set}.
 *
 * @param expected completes the sentence "must be …" in an error message: {@code an integer from 1 to 64}
 * @param advice gives a hint on how to correct an invalid text; empty when there is none
 * @param isList whether a file may have a list, whose text is {@code [one, another]}
 */
public record ValueType<T>(String expected, Parser<T> parser, UnaryOperator<String> advice, boolean isList) {
    /** Stands for no file. */
    static final Path NONE = Path.of("");

    /** Stands for a blank element in the text of a list, which would otherwise read as an empty list. */
    static final String BLANK = "\"\"";

    /** Turns a protection off. Only this spelling does: a template writes None for a variable that is not set. */
    private static final String OFF = "none";

    private static final Pattern LIST = Pattern.compile("\\[(.*)]");
    private static final Pattern ORIGIN =
            Pattern.compile("([a-z][a-z0-9+.-]*://[!-~&&[^/?#@*,]]+)/?", Pattern.CASE_INSENSITIVE);
    private static final Pattern HOST = Pattern.compile("(?![0-9]+$)(\\*|\\.?[\\w-]+(?:\\.[\\w-]+)*)\\.?");
    private static final Pattern CERTIFICATE_NAME = Pattern.compile("([^\\[\\]\"'*?=\\p{Cntrl}]+)");
    private static final Pattern FOR_SHELL = Pattern.compile("^~|\\$[A-Za-z_{(]");
    private static final String PORTS = "with a port from " + Addresses.MIN_PORT + " to " + Addresses.MAX_PORT;

    /** Converts a text to a value. */
    @FunctionalInterface
    public interface Parser<T> {
        /** The value, or null when the text is not allowed. */
        @Nullable T parse(String text);
    }

    ValueType(String expected, Parser<T> parser, UnaryOperator<String> advice) {
        this(expected, parser, advice, false);
    }

    ValueType(String expected, Parser<T> parser) {
        this(expected, parser, text -> "");
    }

    /** The value, or null when the text is not allowed. */
    public @Nullable T parse(String text) {
        return parser.parse(text);
    }

    /** Why a text is not allowed, to follow the name of the key or parameter in a sentence. */
    public String refusal(String text) {
        String better = advice.apply(text);
        return "must be " + expected + (isSecret() ? "" : ", but is " + ConfigErrors.quoted(text))
                + (better.isEmpty() ? "" : "; " + better);
    }

    boolean isSecret() {
        return parse(OFF) instanceof Secret;
    }

    /** The text for display, with secrets hidden. */
    String shown(String text) {
        return isSecret() ? "hidden" : text;
    }

    /** An identifier with a maximum length. */
    static ValueType<String> name(int maxLength) {
        Pattern form = Pattern.compile("[A-Za-z0-9._-]{1," + maxLength + "}");
        return new ValueType<>(
                "1 to " + maxLength + " characters of A-Z a-z 0-9 . _ -",
                text -> form.matcher(text).matches() ? text : null);
    }

    /** The path of a directory. A path that a shell would have expanded is refused, unless it exists literally. */
    static ValueType<Path> path() {
        return new ValueType<>(
                "the path of a directory",
                text -> {
                    try {
                        Path path = Path.of(text);
                        return text.isBlank() || (FOR_SHELL.matcher(text).find() && !Files.exists(path)) ? null : path;
                    } catch (InvalidPathException e) {
                        return null;
                    }
                },
                text -> FOR_SHELL.matcher(text).find() ? "~ and $ are not replaced here, write the whole path" : "");
    }

    /** The path of a file, or {@link #NONE}. */
    static ValueType<Path> file() {
        ValueType<Path> path = path();
        return new ValueType<>(
                "the path of a file or none",
                text -> {
                    if (text.strip().equals(OFF)) {
                        return NONE;
                    }
                    boolean isFile =
                            !PlaceholderSecrets.isPlaceholder(text.strip()) && !text.contains(ConfigErrors.PEM);
                    return isFile ? path.parse(text) : null;
                },
                path.advice);
    }

    /** A token, or none. Messages do not repeat it. */
    static ValueType<Secret> secret() {
        return new ValueType<>(
                "a token of " + Secret.FORM + ", or none",
                text -> {
                    String token = text.strip();
                    if (token.equals(OFF)) {
                        return new Secret("");
                    }
                    return Secret.isToken(token) && !PlaceholderSecrets.isPath(token) ? new Secret(token) : null;
                },
                text -> adviceOnSecret(text.strip()));
    }

    private static String adviceOnSecret(String text) {
        if (text.isEmpty()) {
            return "it is empty, perhaps because a variable is not set";
        } else if (PlaceholderSecrets.isPlaceholder(text) || text.contains("$") || text.contains("{{")) {
            return "it is a placeholder, and nothing replaces it here: write the token, or set auth.root_token_file";
        }
        return Secret.isToken(text) ? "it looks like a path, and a file belongs in auth.root_token_file" : "";
    }

    static ValueType<Boolean> yesOrNo() {
        return new ValueType<>("true or false", text -> switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> null;
        });
    }

    /** An address that one can connect to. */
    static ValueType<Address> address() {
        return new ValueType<>(
                "an address host:port that others can reach, " + PORTS,
                text -> {
                    Address address = Addresses.parse(text);
                    return address == null || address.isWildcard() ? null : address;
                },
                Addresses::advice);
    }

    /** An address that one can listen on. */
    static ValueType<Address> listenAddress() {
        return new ValueType<>("an address host:port, " + PORTS, Addresses::parse, Addresses::advice);
    }

    static <T> ValueType<Optional<T>> orNone(ValueType<T> type) {
        return new ValueType<>(
                type.expected + ", or none",
                text -> {
                    T value = type.parse(text);
                    return text.strip().equalsIgnoreCase("none")
                            ? Optional.empty()
                            : value == null ? null : Optional.of(value);
                },
                type.advice);
    }

    /** Web sites as browsers name them in {@code Origin} (RFC 6454), without a path. */
    static ValueType<List<String>> origins() {
        return list(
                "a list of origins such as [https://app.example.com]",
                text -> parseList(text.replace(BLANK, ""), ORIGIN));
    }

    /** Host names without a port. A leading dot stands for all names in a domain, and {@code *} for all. */
    static ValueType<List<String>> hosts() {
        return list(
                "a list of names without ports, such as [kv.example.com], or [.example.com] for a whole domain",
                text -> parseList(text, HOST));
    }

    /** A list of subject names of certificates. */
    static ValueType<List<String>> certificateNames() {
        return list(
                "a list of names without wildcards, such as [node1, node2.example.com]",
                text -> text.isBlank() ? null : parseList(text, CERTIFICATE_NAME));
    }

    private static ValueType<List<String>> list(String expected, Parser<List<String>> parser) {
        return new ValueType<>(expected, parser, text -> "", true);
    }

    /** @param form the pattern of an element; its first group is the value */
    private static @Nullable List<String> parseList(String text, Pattern form) {
        Matcher list = LIST.matcher(text.strip());
        String content = list.matches() ? list.group(1) : text;
        List<String> values = new ArrayList<>();
        for (String element : content.isBlank() ? new String[0] : content.split(",", -1)) {
            Matcher value = form.matcher(element.strip());
            if (!value.matches()) {
                return null;
            }
            values.add(value.group(1));
        }
        return values;
    }

    public static ValueType<Integer> integer(int min, int max) {
        return count(min, max).map(Math::toIntExact);
    }

    public static ValueType<Long> count(long min, long max) {
        return quantity("an integer from " + min + " to " + max, Quantity.NUMBER, min, max);
    }

    /** A type that also accepts {@code auto}, a value that depends on the machine. */
    static ValueType<Integer> orAuto(ValueType<Integer> type, IntSupplier auto) {
        return new ValueType<>(
                type.expected + " or auto",
                text -> text.strip().equalsIgnoreCase("auto") ? (Integer) auto.getAsInt() : type.parse(text),
                type.advice);
    }

    /** Whole milliseconds within bounds, written like {@code 250ms}, {@code 2s}, {@code 5m} or {@code 1h}. */
    public static ValueType<Duration> duration(String min, String max) {
        return duration(min, max, Quantity.DURATION);
    }

    /** A {@link #duration} in which a number without a unit means seconds. */
    public static ValueType<Duration> seconds(String min, String max) {
        return duration(min, max, Quantity.SECONDS);
    }

    private static ValueType<Duration> duration(String min, String max, Quantity quantity) {
        return quantity("a duration from " + min + " to " + max, quantity, value(quantity, min), value(quantity, max))
                .map(Duration::ofMillis);
    }

    /** Bytes within bounds, written like {@code 512}, {@code 4KiB}, {@code 1MiB} or {@code 1GiB}. */
    public static ValueType<Long> size(String min, String max) {
        Quantity size = Quantity.SIZE;
        return quantity("a size from " + min + " to " + max, size, value(size, min), value(size, max));
    }

    /** A {@link #size} that fits an array. */
    static ValueType<Integer> smallSize(String min, String max) {
        return size(min, max).map(Math::toIntExact);
    }

    private <R> ValueType<R> map(Function<T, R> mapping) {
        return new ValueType<>(
                expected,
                text -> {
                    T value = parse(text);
                    return value == null ? null : mapping.apply(value);
                },
                advice);
    }

    private static long value(Quantity quantity, String text) {
        return Objects.requireNonNull(quantity.parse(text), text);
    }

    private static ValueType<Long> quantity(String expected, Quantity quantity, long min, long max) {
        return new ValueType<>(
                expected,
                text -> {
                    Long value = quantity.parse(text.strip());
                    return value != null && value >= min && value <= max ? value : null;
                },
                text -> quantity.advice(text.strip()));
    }
}
