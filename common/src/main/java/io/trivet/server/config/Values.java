package io.trivet.server.config;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The values from the file and the overrides, as text by path. Each is checked on its own when it is added. Missing
 * ones have their default.
 */
final class Values {
    private static final List<Setting<?>> SECRET_FILES =
            List.of(Settings.ROOT_TOKEN_FILE, Settings.HTTP_KEY, Settings.RAFT_KEY);

    /** What is wrong with these values, and with the file and the overrides that they come from. */
    final ConfigErrors problems = new ConfigErrors();

    private final Map<String, Given> given = new LinkedHashMap<>();
    private @Nullable List<Integer> memberLines;

    /**
     * @param text null when it was refused
     * @param label the name of the key in reports: its path, or the override
     * @param line in the file, or 0
     */
    private record Given(@Nullable String text, String label, int line) {}

    /** Sets the text of a setting; a later one replaces it. */
    void set(Setting<?> setting, String text, String label, int line) {
        boolean isAllowed = setting.type().parse(text) != null;
        given.put(setting.path(), new Given(isAllowed ? text : null, label, line));
        if (!isAllowed) {
            problems.add(label, line, setting.type().refusal(text));
        }
    }

    /** Marks a setting as given although its value is unknown, because its enclosing section is invalid. */
    void obscure(Setting<?> setting) {
        given.put(setting.path(), new Given(null, setting.path(), 0));
    }

    /** Reports that a setting has a value of the wrong kind. */
    void refuse(Setting<?> setting, String found, String label, int line) {
        given.put(setting.path(), new Given(null, label, line));
        problems.add(label, line, "must be " + setting.type().expected() + ", but is " + found);
    }

    boolean isSet(Setting<?> setting) {
        return given.containsKey(setting.path());
    }

    /** The value, or the default if there is none; null when the value was refused. */
    <T> @Nullable T get(Setting<T> setting) {
        String text = text(setting);
        return text == null ? null : setting.type().parse(text);
    }

    /** The value; null when there is none or it was refused. */
    <T> @Nullable T given(Setting<T> setting) {
        return isSet(setting) ? get(setting) : null;
    }

    /** The value, or the default if there is none. The value must be valid. */
    <T> T require(Setting<T> setting) {
        return Objects.requireNonNull(get(setting), setting.path());
    }

    /** Whether it has another value than its default; false when the value was refused. */
    boolean isChanged(Setting<?> setting) {
        Object value = get(setting);
        return value != null && !value.equals(setting.type().parse(setting.defaultValue()));
    }

    /** The text of {@link #get}. */
    @Nullable String text(Setting<?> setting) {
        Given entry = given.get(setting.path());
        return entry == null ? setting.defaultValue() : entry.text();
    }

    /** The values that differ from their defaults, in the order of the table, without the members. */
    Map<Setting<?>, String> changes() {
        Map<Setting<?>, String> changes = new LinkedHashMap<>();
        for (Setting<?> setting : Settings.all()) {
            String text = text(setting);
            if (text != null && isChanged(setting)) {
                changes.put(
                        setting,
                        SECRET_FILES.contains(setting)
                                ? SecretFile.shown(Path.of(text))
                                : setting.type().shown(text));
            }
        }
        return changes;
    }

    /** Reports values for members that do not exist. */
    void refuseMembersFrom(int count) {
        Set<String> there = IntStream.range(0, count)
                .mapToObj(Settings::ofMember)
                .flatMap(List::stream)
                .map(Setting::path)
                .collect(Collectors.toSet());
        given.forEach((path, entry) -> {
            if (Settings.isOfMember(path) && !there.contains(path)) {
                problems.add(entry.label(), entry.line(), "there is no such member; the list has " + count);
            }
        });
    }

    /** Reports a contradiction between settings, at the first of them that has a value. */
    void contradiction(String sentence, Setting<?>... settings) {
        for (Setting<?> setting : settings) {
            Given entry = given.get(setting.path());
            if (entry != null) {
                problems.add(entry.label(), entry.line(), sentence);
                return;
            }
        }
        problems.add(settings[0].path(), 0, sentence);
    }

    /** Sets the lines in which the listed members begin. */
    void listMembers(List<Integer> lines) {
        memberLines = List.copyOf(lines);
    }

    /** The lines in which the listed members begin, null when the file has no such list. */
    @Nullable List<Integer> memberLines() {
        return memberLines;
    }
}
