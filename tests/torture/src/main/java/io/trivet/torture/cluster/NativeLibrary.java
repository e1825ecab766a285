package io.trivet.torture.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A shared object for {@link Preload}, or a program, built from one file in {@code tests/torture/src/main/c} when it is first
 * needed.
 */
public final class NativeLibrary {

    private static final String COMPILER = "gcc";
    private static final Pattern NO_PRELOAD = Pattern.compile("[ :]");
    private static final Duration COMMAND = Duration.ofSeconds(60);

    private final String name;
    private final boolean shared;
    private @Nullable Path built;

    /** The library of {@code NAME.c}. */
    public NativeLibrary(String name) {
        this(name, true);
    }

    private NativeLibrary(String name, boolean shared) {
        this.name = name;
        this.shared = shared;
    }

    /** The program of {@code NAME.c}. */
    static NativeLibrary program(String name) {
        return new NativeLibrary(name, false);
    }

    public String name() {
        return name;
    }

    /** Why it cannot be built here, in one sentence; empty when it is built. */
    public synchronized Optional<String> missing() {
        if (built != null) {
            return Optional.empty();
        }
        if (!Tool.installed(COMPILER)) {
            return Optional.of("there is no `" + COMPILER + "` to build " + name + ".c with");
        }
        try {
            Path library = build();
            if (shared && NO_PRELOAD.matcher(library.toString()).find()) {
                return Optional.of("LD_PRELOAD cannot name " + library + ", as a space or colon would end the name");
            }
            built = library;
            return Optional.empty();
        } catch (RuntimeException | IOException e) {
            return Optional.of(name + ".c cannot be built: " + e.getMessage());
        }
    }

    /**
     * The shared object, or the program.
     *
     * @throws IllegalStateException when it cannot be built
     */
    public synchronized Path file() {
        missing().ifPresent(reason -> {
            throw new IllegalStateException(reason);
        });
        return Objects.requireNonNull(built);
    }

    private Path build() throws IOException {
        Path module = ProjectRoot.find().directory().resolve("tests/torture");
        Path source = module.resolve("src/main/c").resolve(name + ".c");
        Path directory = Files.createDirectories(module.resolve("target/native"));
        Path part = directory.resolve(name + "." + ProcessHandle.current().pid() + ".part");
        List<String> command = new ArrayList<>(List.of(COMPILER, "-O2", "-Wall", "-Werror"));
        command.addAll(shared ? List.of("-fPIC", "-shared") : List.of());
        command.addAll(List.of("-o", part.toString(), source.toString(), "-ldl", "-lpthread"));
        Tool.run(COMMAND, Map.of(), command).checked();
        return Files.move(part, directory.resolve(shared ? name + ".so" : name), StandardCopyOption.ATOMIC_MOVE);
    }
}
