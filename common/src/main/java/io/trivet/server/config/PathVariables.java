package io.trivet.server.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/** The variables with which a path in a configuration file may begin, so that the file works wherever its directory is copied. */
final class PathVariables {
    /** The file's own directory. */
    private static final String CONFIG_DIR = "$CONFIG_DIR";

    /** The package's data directory for a file in the package's configuration directory, and otherwise {@code data} beside the file. */
    private static final String STATE_DIR = "$STATE_DIR";

    private static final Path PACKAGE_CONFIG = Path.of("/etc/trivet");
    private static final Path PACKAGE_STATE = Path.of("/var/lib/trivet");

    private PathVariables() {}

    /** Replaces a leading variable in the text of a setting that takes a path. Returns any other text as it is. */
    static String expand(Setting<?> setting, String text, Path file) {
        String first = text.split("/", 2)[0];
        boolean isVariable = first.equals(CONFIG_DIR) || first.equals(STATE_DIR);
        if (!isVariable || !(setting.type().parse(setting.defaultValue()) instanceof Path)) {
            return text;
        }
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
        return (first.equals(CONFIG_DIR) ? directory : state(directory)) + text.substring(first.length());
    }

    private static Path state(Path directory) {
        return real(directory).equals(real(PACKAGE_CONFIG)) ? PACKAGE_STATE : directory.resolve("data");
    }

    private static Path real(Path directory) {
        try {
            return directory.toRealPath();
        } catch (IOException e) { // as on a machine without the package
            return directory;
        }
    }
}
