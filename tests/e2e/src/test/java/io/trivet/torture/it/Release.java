package io.trivet.torture.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Earlier releases, built from the repository's history below {@code target} of this module. */
public enum Release {
    V0_1("0c91bb4168519097ee03b934c8cbe533ad3db374", 1),
    V0_2("95d12e7fe8af8743abb96fe915ba4c00dfe72754", 4),
    V0_3("6725cacbbbbe84f2eb5cb7174ab722975e8e9e0a", 5),
    V0_4("eb6e410bf01ea11e6ad51904dc43317483e9b225", 6),
    V0_5("477f67159dd8e8bfe4c1ad2ea792cae5a6e3f77d", 7),
    V0_6("a27ead3acfbb59e6f2daaf9c2d911553ca17ecd7", 8),
    V0_7("27bc071b28c7fd1e36f78df16c664c5a0b71ae7c", 8),
    V0_8("9114b73993eaeb991f860dd9531c929fb8380828", 9);

    private static final Duration LIMIT = Duration.ofMinutes(15);

    /** Only a node's JARs. Tests and checks would double the time, and a class archive costs more than it saves in five starts. */
    private static final String BUILD = """
            mkdir -p "$FOLDER"
            git archive "$COMMIT" -- . ':(top,exclude)*/src/test' | tar -x -C "$FOLDER"
            cd "$FOLDER"
            module=server
            [ ! -d cli ] || module=cli
            mvn --batch-mode --quiet -pl $module -am -P-static-analysis -DskipTests -Dexec.skip \\
              -Denforcer.skip -Dforbiddenapis.skip -Dspotless.check.skip package
            touch .built
            """;

    private static final String MAVEN_OPTIONS =
            Clusters.QUICK_JVM + " -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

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

    static List<Release> beforeLast() {
        return List.of(values()).subList(0, values().length - 1);
    }

    /** The releases to upgrade from besides the last: the one before it and an older one in turn, or all if the level is new. */
    static List<Release> toUpgradeFrom(int todaysLevel, int turn) {
        List<Release> earlier = beforeLast();
        int previous = earlier.size() - 1;
        return todaysLevel > last().level ? earlier : List.of(earlier.get(turn % previous), earlier.get(previous));
    }

    /** The highest level that it knows. */
    int level() {
        return level;
    }

    /** Builds it if that has not been done yet. Skips the test where the history is missing. */
    public ProjectRoot build() {
        Path folder = Path.of("target", "release-" + commit).toAbsolutePath();
        assumeTrue(
                bash("git cat-file -e $COMMIT^{commit}", folder).exitCode() == 0,
                "skipped: the repository's history, which has the release to upgrade from, is not here");
        synchronized (this) { // test classes that run at the same time may need the same release
            if (!Files.exists(folder.resolve(".built"))) {
                bash(BUILD, folder).checked();
            }
        }
        return new ProjectRoot(folder);
    }

    private Tool bash(String command, Path folder) {
        Map<String, String> variables =
                Map.of("COMMIT", commit, "FOLDER", folder.toString(), "MAVEN_OPTS", MAVEN_OPTIONS);
        return Tool.run(LIMIT, variables, List.of("bash", "-e", "-o", "pipefail", "-c", command));
    }
}
