package io.trivet.server.http.message;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as clients write them: {@code 1500ms}, {@code 2s}, {@code 1m}. */
public final class Durations {
    private static final Pattern FORM = Pattern.compile("([0-9]{1,12})(ms|s|m|h)");

    private Durations() {}

    /** @throws ProblemException 400 when the text is not a duration, or is outside the range */
    public static Duration parse(String name, String text, Duration min, Duration max) {
        Matcher matcher = FORM.matcher(text);
        if (matcher.matches()) {
            long amount = Long.parseLong(matcher.group(1));
            Duration duration = switch (matcher.group(2)) {
                case "ms" -> Duration.ofMillis(amount);
                case "s" -> Duration.ofSeconds(amount);
                case "m" -> Duration.ofMinutes(amount);
                default -> Duration.ofHours(amount);
            };
            if (duration.compareTo(min) >= 0 && duration.compareTo(max) <= 0) {
                return duration;
            }
        }
        throw ErrorResponses.badRequest(
                "invalid_parameter",
                name + " must be a duration such as 1500ms or 2s, from " + min.toMillis() + "ms to " + max.toMillis()
                        + "ms, but is '" + text + "'");
    }
}
