package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files of the modules that the root POM lists. */
final class Sources {
    static final Path ROOT = Path.of("..");

    private Sources() {}

    /** Those whose path from the root matches a regular expression; there must be some. */
    static List<Path> matching(String path) throws IOException {
        List<Path> directories = Pattern.compile("<module>(.*)</module>")
                .matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(module -> ROOT.resolve(module.group(1)).resolve("src"))
                .filter(Files::exists)
                .toList();
        List<Path> found = new ArrayList<>();
        for (Path directory : directories) {
            try (Stream<Path> files = Files.walk(directory)) {
                files.filter(file -> ROOT.relativize(file).toString().matches(path))
                        .forEach(found::add);
            }
        }
        assertFalse(found.isEmpty(), path);
        return found;
    }
}
