package io.trivet.torture.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Earlier releases, built from the repository's history below {@code target} of this module. */
final class Release {
    private static final Duration LIMIT = Duration.ofMinutes(15);

    /** Without the second compiler, Maven needs about half the CPU time. */
    private static final Map<String, String> ENVIRONMENT =
            Map.of("TRIVET_BUILD", "", "MAVEN_OPTS", "-XX:TieredStopAtLevel=1");

    private Release() {}

    /** Builds a commit if that has not been done yet. Skips the test where the history is missing. */
    static ProjectRoot build(String commit) {
        Path folder = Path.of("target", "release-" + commit).toAbsolutePath();
        assumeTrue(
                bash("git cat-file -e '" + commit + "^{commit}'").exitCode() == 0,
                "skipped: the repository's history, which has the release to upgrade from, is not here");
        // The files get the time of the commit, so the launcher builds only once. Tests and checks of the code would
        // double the time.
        bash("mkdir -p '" + folder + "' && git archive " + commit + " -- . ':(top,exclude)*/src/test' | tar -x -C '"
                        + folder + "' && echo '-P-static-analysis' > '" + folder + "/.mvn/maven.config'")
                .checked();
        bash("'" + folder + "/bin/trivet' --version").checked();
        return new ProjectRoot(folder);
    }

    private static Tool bash(String command) {
        return Tool.run(LIMIT, ENVIRONMENT, List.of("bash", "-o", "pipefail", "-c", command));
    }
}
