package io.trivet.torture.archive;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.cluster.Unchecked;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An encrypted archive in a directory, and the commands that read it. Each throws {@link IllegalStateException} with the command's output
 * if that fails. Thread-safe.
 */
public final class Archive {
    /** A key pair for tests. */
    static final String RECIPIENT = "age1t8ep7g9ajcxdglngmyreearvtxclxwgj3k8spxqskpt0u4j0g4yqwz7fnf";

    private static final String IDENTITY = "AGE-SECRET-KEY-1M9V8EVG545A6FEXQJT44G76JZTXTEU794A4PFPN9TCW7890H9TRQLL337L";

    private static final String OBJECTS = "objects";
    private static final String KEY_FILE = "key.txt";
    private static final Duration LIMIT = Duration.ofMinutes(30);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A timeline, as {@code archive list --json} shows it. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Timeline(String id, int bases, List<Span> ranges, List<Span> gaps) {}

    /** A range of the archive, including both bounds, or a gap between two ranges. */
    public record Span(Point from, Point to) {}

    /** @param revision an upper bound, unless it is exact */
    public record Point(String time, long revision, boolean exact, long index) {}

    private final Path directory;
    private final Map<String, String> environment;

    /**
     * Deletes the directory's contents.
     *
     * @param environment variables for the commands, in addition to that of this process
     */
    public Archive(Path directory, Map<String, String> environment) {
        this.directory = directory.toAbsolutePath();
        this.environment = environment;
        Unchecked.run(() -> {
            LocalCluster.deleteTree(directory);
            Files.createDirectories(objects());
            Files.writeString(file(KEY_FILE), IDENTITY + "\n");
        });
        setBroken(false);
    }

    /** A file beside the archive. */
    public Path file(String name) {
        return directory.resolve(name);
    }

    private Path objects() {
        return file(OBJECTS);
    }

    /** The objects that are complete, in any order. */
    public List<Path> stored() {
        List<Path> found = new ArrayList<>();
        collect(objects().toFile(), found);
        return found;
    }

    /** {@link Files#walk} would fail at a file that is renamed meanwhile. */
    private static void collect(File file, List<Path> found) {
        File[] children = file.listFiles();
        if (children != null) {
            Stream.of(children).forEach(child -> collect(child, found));
        } else if (file.getName().endsWith(".age")) {
            found.add(file.toPath());
        }
    }

    /** The archiver's target: a symbolic link to the objects. */
    String url() {
        return file("target").toString();
    }

    /** While the target is broken, its URL leads to a regular file, below which not even root can write. */
    void setBroken(boolean isBroken) {
        Unchecked.run(() -> {
            Path link = Files.createSymbolicLink(file("target.new"), Path.of(isBroken ? KEY_FILE : OBJECTS));
            Files.move(link, Path.of(url()), StandardCopyOption.ATOMIC_MOVE);
        });
    }

    /** Runs {@code archive list}. */
    public List<Timeline> list() {
        JsonNode listing = json(trivet(List.of("archive", "list", objects().toString(), "--json")));
        return List.of(JSON.convertValue(listing.path("timelines"), Timeline[].class));
    }

    /** Runs {@code archive extract}, and returns its result also if it fails. */
    public Tool extract(Path backup, Timeline timeline, String... point) {
        List<String> arguments = replaying("extract");
        arguments.addAll(List.of(backup.toString(), "--force", "--timeline", timeline.id()));
        arguments.addAll(List.of(point));
        return trivet(arguments);
    }

    /** Runs {@code archive verify}, and returns its output. */
    String verify() {
        return trivet(replaying("verify")).checked().output();
    }

    /** Runs {@code snapshot verify}, and returns the digest of a backup's store. */
    public String content(Path backup) {
        return json(trivet(List.of("snapshot", "verify", backup.toString(), "--json")))
                .required("content_sha256")
                .asText();
    }

    private List<String> replaying(String command) {
        List<String> arguments =
                new ArrayList<>(List.of("archive", command, objects().toString()));
        arguments.addAll(List.of("--identity", file(KEY_FILE).toString(), "--tmp", directory.toString()));
        return arguments;
    }

    private Tool trivet(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("bin/trivet"));
        command.addAll(arguments);
        return Tool.run(LIMIT, environment, command);
    }

    private static JsonNode json(Tool tool) {
        return Unchecked.get(() -> JSON.readTree(tool.checked().output()));
    }
}
