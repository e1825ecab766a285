package io.trivet.bench.load.large;

import io.trivet.bench.load.system.TrivetEndpoints;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.options.Arguments;
import io.trivet.torture.options.UsageException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The options of {@code bin/bench large}.
 *
 * @param objects how many are created
 * @param churn how many updates the last phase makes
 * @param settle how long each system does all phases with a few other objects first
 * @param rounds into how many turns each phase is divided
 * @param length of a turn that reads
 * @param endpoints of a cluster that runs; none for three nodes of its own
 * @param report the folder for the systems' folders
 */
public record LargeOptions(
        boolean withEtcd,
        int objects,
        int valueBytes,
        int churn,
        Duration settle,
        int rounds,
        Duration length,
        List<URI> endpoints,
        Path report) {
    private static final int FEWEST_OBJECTS = 1_000;
    private static final int MOST_OBJECTS = 20_000_000;
    private static final int LONGEST_VALUE = 256 << 10;
    private static final int LONGEST_SECONDS = 3_600;
    private static final int SETTLING_BYTES = 30 << 20;
    private static final int MOST_ROUNDS = 100;

    /**
     * Parses a command line.
     *
     * @throws UsageException that says what is wrong, in one sentence
     */
    public static LargeOptions parse(List<String> arguments) throws UsageException {
        boolean withEtcd = false;
        int objects = 150_000;
        int valueBytes = 6_000;
        int churn = -1;
        int settle = 60;
        int rounds = 5;
        int seconds = 3;
        List<URI> endpoints = List.of();
        Path report = Path.of("data", "large");
        Arguments words = new Arguments(arguments);
        while (words.more()) {
            switch (words.option()) {
                case "--with" -> withEtcd = words.oneOf(List.of("etcd")).equals("etcd");
                case "--objects" -> objects = words.integer(FEWEST_OBJECTS, MOST_OBJECTS);
                case "--value-size" -> valueBytes = words.integer(Long.BYTES, LONGEST_VALUE);
                case "--churn" -> churn = words.integer(0, Integer.MAX_VALUE);
                case "--settle" -> settle = words.integer(0, LONGEST_SECONDS);
                case "--rounds" -> rounds = words.integer(1, MOST_ROUNDS);
                case "--seconds" -> seconds = words.integer(1, LONGEST_SECONDS);
                case "--endpoints" -> endpoints = TrivetEndpoints.parse(words.list());
                case "--report" -> report = Path.of(words.value()).toAbsolutePath();
                default -> throw words.unknown();
            }
        }
        if (endpoints.stream().anyMatch(endpoint -> endpoint.getScheme().equals("https"))) {
            throw new UsageException("large speaks no TLS, so --endpoints takes only http://");
        }
        return new LargeOptions(
                withEtcd,
                objects,
                valueBytes,
                churn < 0 ? objects : churn,
                Duration.ofSeconds(settle),
                rounds,
                Duration.ofSeconds(seconds),
                endpoints,
                ProjectRoot.find().folder().resolve(report));
    }

    /** Describes the run in one line. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "trivet%s: %,d objects of %,d bytes (%.1f GB), %d turns in each phase, after %d s",
                withEtcd ? ", etcd" : "",
                objects,
                valueBytes,
                (double) objects * valueBytes / 1e9,
                rounds,
                settle.toSeconds());
    }

    /** The options of a run while a system settles. */
    LargeOptions settling() {
        int few = Math.max(
                FEWEST_OBJECTS, Math.min(objects, SETTLING_BYTES / Math.max(valueBytes, SETTLING_BYTES / 10_000)));
        return new LargeOptions(
                withEtcd, few, valueBytes, few, Duration.ZERO, 1, Duration.ofSeconds(1), endpoints, report);
    }
}
