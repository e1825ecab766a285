package io.trivet.server.config;

import java.util.List;

/** Reads the values of {@code --set key=value}. */
final class Overrides {
    private Overrides() {}

    static void apply(List<String> overrides, Values values) {
        for (String override : overrides) {
            int equals = override.indexOf('=');
            if (equals < 0) {
                values.problems.add("--set " + override, 0, "must have the form key=value");
            } else {
                apply(override.substring(0, equals), override.substring(equals + 1), values);
            }
        }
    }

    private static void apply(String path, String text, Values values) {
        String label = "--set " + path;
        Setting<?> setting = Settings.find(path);
        if (setting != null) {
            values.set(setting, text, label, 0);
        } else if (path.equals("members")) {
            values.problems.add(
                    label, 0, "is a list, which only a file can have; set a key of one, like members[0].raft");
        } else if (Settings.isSection(path)) {
            values.problems.add(label, 0, "is a section; set one of its keys");
        } else {
            values.problems.add(label, 0, Spelling.noSuchKey(path));
        }
    }
}
