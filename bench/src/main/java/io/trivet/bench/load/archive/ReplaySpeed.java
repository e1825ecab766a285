package io.trivet.bench.load.archive;

import io.trivet.torture.archive.Archive;
import io.trivet.torture.archive.Archive.Timeline;
import io.trivet.torture.archive.Backup;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.cluster.Unchecked;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Times {@code archive extract} over the longest stretch of log without a base. An extract of the stretch's start shows
 * what the command needs apart from the replay. Each set has made one revision. Used by one thread.
 */
final class ReplaySpeed {
    /** A line of progress. The last one of a pass has its duration. */
    private static final Pattern PASS = Pattern.compile("(?m)^(\\w+) .*/s, (.+)$");

    private final Archive archive;
    private final long keys;
    private final long bytesOfSet;
    private final PrintStream out;
    private final Consumer<String> violations;

    /** @param keys the number of keys that each extract must have */
    ReplaySpeed(Archive archive, long keys, long bytesOfSet, PrintStream out, Consumer<String> violations) {
        this.archive = archive;
        this.keys = keys;
        this.bytesOfSet = bytesOfSet;
        this.out = out;
        this.violations = violations;
    }

    void measure(Timeline timeline, long lastRevision) {
        List<Long> bases = archive.stored().stream()
                .map(Stored::of)
                .filter(Stored::isBase)
                .map(Stored::revision)
                .sorted()
                .toList();
        long from = bases.get(bases.size() - 1);
        long to = lastRevision;
        for (int i = 1; i < bases.size() && timeline.gaps().isEmpty(); i++) {
            if (bases.get(i) - 1 - bases.get(i - 1) > to - from) {
                from = bases.get(i - 1);
                to = bases.get(i) - 1;
            }
        }
        Duration base = extract(timeline, from, "--revision", Long.toString(from));
        Duration whole = to == lastRevision
                ? extract(timeline, to, "--latest")
                : extract(timeline, to, "--revision", Long.toString(to));
        out.printf(Locale.ROOT, "replay of %,d sets (%,.0f MB)%n", to - from, (to - from) * bytesOfSet / 1e6);
        print("the whole extract", to - from, whole);
        if (whole.compareTo(base) > 0) {
            print("less the extract of its base", to - from, whole.minus(base));
        }
    }

    private Duration extract(Timeline timeline, long revision, String... point) {
        Path file = archive.file("extract.trivet");
        Tool tool = archive.extract(file, timeline, point).checked();
        Duration took = tool.took();
        Backup extract = Backup.of(file);
        if (extract.revision() != revision || extract.keys() != keys) {
            violations.accept("the extract of revision " + revision + " with " + keys + " keys has revision "
                    + extract.revision() + " and " + extract.keys() + " keys");
        }
        long bytes = Unchecked.get(() -> Files.size(file));
        out.printf(
                Locale.ROOT,
                "extract %s: %,.0f MB in %.1f s%n",
                String.join(" ", point),
                bytes / 1e6,
                took.toMillis() / 1e3);
        Map<String, String> passes = new LinkedHashMap<>();
        PASS.matcher(tool.messages()).results().forEach(line -> passes.put(line.group(1), line.group(2)));
        out.println("  its passes: " + passes);
        Unchecked.run(() -> Files.delete(file));
        return took;
    }

    private void print(String what, long sets, Duration time) {
        double seconds = time.toNanos() / 1e9;
        out.printf(
                Locale.ROOT,
                "  %s: %.1f s, %,.0f sets and %.1f MB a second%n",
                what,
                seconds,
                sets / seconds,
                sets * bytesOfSet / 1e6 / seconds);
    }
}
