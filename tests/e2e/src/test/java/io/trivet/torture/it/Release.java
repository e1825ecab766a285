package io.trivet.torture.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Earlier releases, built from the repository's history below {@code target} of this module. */
enum Release {
    V0_1("0c91bb4168519097ee03b934c8cbe533ad3db374", 1),
    V0_2("95d12e7fe8af8743abb96fe915ba4c00dfe72754", 4),
    V0_3("6725cacbbbbe84f2eb5cb7174ab722975e8e9e0a", 5),
    V0_4("eb6e410bf01ea11e6ad51904dc43317483e9b225", 6),
    V0_5("477f67159dd8e8bfe4c1ad2ea792cae5a6e3f77d", 7),
    V0_6("a27ead3acfbb59e6f2daaf9c2d911553ca17ecd7", 8);

    private static final Duration LIMIT = Duration.ofMinutes(15);

    private static final Map<String, String> ENVIRONMENT = Map.of("TRIVET_BUILD", "", "MAVEN_OPTS", Clusters.QUICK_JVM);

    private static final String BUILT = ".built";

    private final String commit;
    private final int level;

    Release(String commit, int level) {
        this.commit = commit;
        this.level = level;
    }

    /** The highest level that it knows. */
    int level() {
        return level;
    }

    /** Builds it if that has not been done yet. Skips the test where the history is missing. */
    ProjectRoot build() {
        Path folder = Path.of("target", "release-" + commit).toAbsolutePath();
        assumeTrue(
                bash("git cat-file -e '" + commit + "^{commit}'").exitCode() == 0,
                "skipped: the repository's history, which has the release to upgrade from, is not here");
        synchronized (this) { // test classes that run at the same time may need the same release
            if (!Files.exists(folder.resolve(BUILT))) {
                // Tests and checks of the code would double the time. The training run costs more than it saves in five
                // starts.
                bash("mkdir -p '" + folder + "' && git archive " + commit
                                + " -- . ':(top,exclude)*/src/test' | tar -x -C '"
                                + folder + "' && cd '" + folder
                                + "' && printf '%s\\n' -P-static-analysis -Dexec.skip > .mvn/maven.config"
                                + " && bin/trivet --version && touch " + BUILT)
                        .checked();
            }
        }
        return new ProjectRoot(folder);
    }

    private static Tool bash(String command) {
        return Tool.run(LIMIT, ENVIRONMENT, List.of("bash", "-o", "pipefail", "-c", command));
    }
}
