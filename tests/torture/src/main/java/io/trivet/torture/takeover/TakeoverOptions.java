package io.trivet.torture.takeover;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.options.Arguments;
import io.trivet.torture.options.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The options of {@code bin/torture takeover}.
 *
 * @param length how long the load lasts before the majority is lost
 * @param seed of the operations and the kills
 * @param oneSite whether two of three voters are lost, instead of one of two sites
 * @param kills how often the takeover is killed
 * @param loss how long before the cut a write may have been acknowledged that is lost
 * @param report the folder for the histories and the nodes' logs
 */
public record TakeoverOptions(Duration length, long seed, boolean oneSite, int kills, Duration loss, Path report) {

    private static final int DEFAULT_SECONDS = 20;
    private static final int LONGEST_SECONDS = 3_600;
    private static final int MOST_KILLS = 100;

    /**
     * Parses the words after {@code takeover}.
     *
     * @throws UsageException that says what is wrong, in one sentence
     */
    public static TakeoverOptions parse(List<String> arguments) throws UsageException {
        int seconds = DEFAULT_SECONDS;
        long seed = ThreadLocalRandom.current().nextInt(1_000_000);
        boolean oneSite = false;
        int kills = 0;
        int loss = 1;
        Path report = null;
        Arguments words = new Arguments(arguments);
        while (words.more()) {
            switch (words.option()) {
                case "--seconds" -> seconds = words.integer(1, LONGEST_SECONDS);
                case "--seed" -> seed = words.number(0, Long.MAX_VALUE);
                case "--one-site" -> oneSite = true;
                case "--kills" -> kills = words.integer(0, MOST_KILLS);
                case "--loss" -> loss = words.integer(0, LONGEST_SECONDS);
                case "--report" -> report = Path.of(words.value()).toAbsolutePath();
                default -> throw words.unknown();
            }
        }
        Path folder = report != null ? report : ProjectRoot.find().folder().resolve("data/torture/takeover-" + seed);
        return new TakeoverOptions(Duration.ofSeconds(seconds), seed, oneSite, kills, Duration.ofSeconds(loss), folder);
    }

    /** The command line that repeats this run. */
    String command() {
        return "bin/torture takeover --seconds " + length.toSeconds() + " --seed " + seed
                + (oneSite ? " --one-site" : "") + " --kills " + kills + " --loss " + loss.toSeconds();
    }
}
