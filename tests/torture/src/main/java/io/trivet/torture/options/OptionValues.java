package io.trivet.torture.options;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Makes an option take only what its help shows, as picocli has no ranges. The label {@code 1..9} stands for a whole number in that range,
 * and {@code 1..} for one up to the largest {@code long}. A label such as {@code on|off}, or completion candidates, stand for one of these
 * names. The initial value of the field is the default; the help shows it, unless the description names the default itself.
 */
final class OptionValues {
    private static final Pattern RANGE = Pattern.compile("(\\d+)\\.\\.(\\d*)");
    private static final Pattern NAMES = Pattern.compile("[a-z|]+");
    private static final String BY_DEFAULT = " by default";

    private OptionValues() {}

    /** A copy of the option that checks its value, and has its default in the description. */
    static OptionSpec checked(OptionSpec option) {
        String description = String.join(" ", option.description());
        String initial = text(option.initialValue());
        boolean namesDefault = initial.isEmpty() || description.contains(BY_DEFAULT);
        return option.toBuilder()
                .description(namesDefault ? description : description + "; " + initial + BY_DEFAULT)
                .preprocessor((words, command, same, info) -> {
                    if (words.isEmpty()) {
                        throw new UsageException(option.longestName() + " needs a value");
                    } else if (option.splitRegex().isEmpty()) {
                        check(option, words.peek());
                    } else {
                        List.of(words.peek().split(option.splitRegex(), -1)).forEach(value -> check(option, value));
                        same.setValue(new ArrayList<>()); // or picocli would add to an earlier list
                    }
                    return false;
                })
                .build();
    }

    private static void check(OptionSpec option, String value) {
        List<String> names = new ArrayList<>();
        if (option.completionCandidates() != null) {
            option.completionCandidates().forEach(names::add);
        } else if (NAMES.matcher(option.paramLabel()).matches()) {
            names.addAll(List.of(option.paramLabel().split("\\|", -1)));
        }
        Matcher range = RANGE.matcher(option.paramLabel());
        if (range.matches()) {
            long min = Long.parseLong(range.group(1));
            long max = range.group(2).isEmpty() ? Long.MAX_VALUE : Long.parseLong(range.group(2));
            if (!isWithin(value, min, max)) {
                throw new UsageException(
                        option.longestName() + " takes a number from " + min + " to " + max + ", not " + value);
            }
        } else if (!names.isEmpty() && !names.contains(value)) {
            throw new UsageException(option.longestName() + " takes " + String.join(", ", names) + ", not " + value);
        } else if (value.isEmpty() && option.isMultiValue()) {
            throw new UsageException(option.longestName() + " has an empty value in its list");
        }
    }

    private static boolean isWithin(String value, long min, long max) {
        try {
            long number = Long.parseLong(value);
            return number >= min && number <= max;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    /** A value as it is written on a command line; empty for none. */
    private static String text(@Nullable Object value) {
        if (value instanceof Collection<?> values) {
            return values.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        return value instanceof Duration time ? Long.toString(time.toSeconds()) : Objects.toString(value, "");
    }
}
