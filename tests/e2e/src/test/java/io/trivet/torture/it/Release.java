package io.trivet.torture.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Earlier releases, built from the repository's history below {@code target} of this module. */
final class Release {
    private static final Duration LIMIT = Duration.ofMinutes(15);

    private static final Map<String, String> ENVIRONMENT = Map.of("TRIVET_BUILD", "", "MAVEN_OPTS", Clusters.QUICK_JVM);

    private static final String BUILT = ".built";

    /** Test classes that run at the same time may need the same release. */
    private static final Map<String, Object> LOCKS = new ConcurrentHashMap<>();

    private Release() {}

    /** Builds a commit if that has not been done yet. Skips the test where the history is missing. */
    static ProjectRoot build(String commit) {
        Path folder = Path.of("target", "release-" + commit).toAbsolutePath();
        assumeTrue(
                bash("git cat-file -e '" + commit + "^{commit}'").exitCode() == 0,
                "skipped: the repository's history, which has the release to upgrade from, is not here");
        synchronized (LOCKS.computeIfAbsent(commit, key -> new Object())) {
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
