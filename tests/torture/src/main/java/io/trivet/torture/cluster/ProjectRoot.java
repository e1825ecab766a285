package io.trivet.torture.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The directory that holds {@code bin/trivet} and the built server. */
public record ProjectRoot(Path directory) {

    /**
     * Finds the directory named by {@code -Dtrivet.root=}. Without that property, it is the first directory with
     * {@code bin} and {@code pom.xml}, from the working directory upwards.
     *
     * @throws IllegalStateException when there is none, or when the server has not been built
     */
    public static ProjectRoot find() {
        String given = System.getProperty("trivet.root");
        if (given != null) {
            return new ProjectRoot(Path.of(given).toAbsolutePath()).checked();
        }
        Path start = Path.of("").toAbsolutePath();
        for (Path at = start; at != null; at = at.getParent()) {
            if (Files.isDirectory(at.resolve("bin")) && Files.isRegularFile(at.resolve("pom.xml"))) {
                return new ProjectRoot(at).checked();
            }
        }
        throw new IllegalStateException("no folder with bin and pom.xml at or above " + start);
    }

    /** The directory for a tool's output: the one that was given, or else the one with this name below {@code data}. */
    public static Path output(@Nullable Path given, String name) {
        return given == null ? find().directory().resolve("data").resolve(name) : given.toAbsolutePath();
    }

    /** The launcher. */
    public Path launcher() {
        return directory.resolve("bin").resolve("trivet");
    }

    /** Whether this release knows a setting of the top level. */
    boolean hasSetting(String key) {
        return Unchecked.get(() -> Files.readAllLines(directory.resolve("conf/reference.yaml"))).stream()
                .anyMatch(line -> line.startsWith(key + ":"));
    }

    private ProjectRoot checked() {
        if (!Files.isExecutable(launcher())) {
            throw new IllegalStateException(launcher() + " is missing or not executable");
        }
        Path jars = directory.resolve("cli").resolve("target").resolve("lib");
        if (!Files.isDirectory(jars)) {
            throw new IllegalStateException(jars + " is missing: build it first with `mvn -q -DskipTests package`");
        }
        return this;
    }
}
