package io.trivet.torture.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Earlier releases, built from the repository's history by {@code .ci/build-release}. */
public enum Release {
    V0_1("0c91bb4168519097ee03b934c8cbe533ad3db374", 1),
    V0_2("95d12e7fe8af8743abb96fe915ba4c00dfe72754", 4),
    V0_3("6725cacbbbbe84f2eb5cb7174ab722975e8e9e0a", 5),
    V0_4("eb6e410bf01ea11e6ad51904dc43317483e9b225", 6),
    V0_5("477f67159dd8e8bfe4c1ad2ea792cae5a6e3f77d", 7),
    V0_6("a27ead3acfbb59e6f2daaf9c2d911553ca17ecd7", 8),
    V0_7("27bc071b28c7fd1e36f78df16c664c5a0b71ae7c", 8),
    V0_8("9114b73993eaeb991f860dd9531c929fb8380828", 9),
    V0_9("2e5cfb678e8a1710c8e3f44749564218b0e6e229", 10);

    private static final Duration LIMIT = Duration.ofMinutes(15);

    private final String commit;
    private final int level;

    Release(String commit, int level) {
        this.commit = commit;
        this.level = level;
    }

    static Release last() {
        return values()[values().length - 1];
    }

    static Release lastBelow(int level) {
        return Stream.of(values())
                .filter(release -> release.level < level)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    static Release beforeLast() {
        return values()[values().length - 2];
    }

    /** All releases but the last two. */
    static List<Release> older() {
        return List.of(values()).subList(0, values().length - 2);
    }

    /** The highest level that it knows. */
    int level() {
        return level;
    }

    /** Builds the release unless it is cached. Other test runs share the result. Skips the test where the history is missing. */
    public ProjectRoot build() {
        assumeTrue(
                Tool.of("git", "cat-file", "-e", commit + "^{commit}").exitCode() == 0,
                "skipped: the repository's history, which has the release to upgrade from, is not here");
        Tool build = Tool.project(LIMIT, ".ci/build-release", "jars", commit).checked();
        return new ProjectRoot(Path.of(build.output().strip()));
    }
}
