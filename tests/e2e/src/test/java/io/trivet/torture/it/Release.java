package io.trivet.torture.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.nio.file.Path;
import java.time.Duration;

/** The release before this one, built from the repository's history by {@code .ci/build-release}. No older one runs beside this one. */
public enum Release {
    LAST("1ef4dbf89f8399280a7727c416f949cd7b2041a9");

    private static final Duration LIMIT = Duration.ofMinutes(15);

    private final String commit;

    Release(String commit) {
        this.commit = commit;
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
