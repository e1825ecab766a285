package io.trivet.torture.etcd;

import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The Python of the distribution, which has the distribution's packages. */
final class Python {
    static final String PROGRAM = "/usr/bin/python3";

    private Python() {}

    static boolean has(String module) {
        return Files.isExecutable(Path.of(PROGRAM))
                && Tool.run(Clusters.PATIENCE, Map.of(), List.of(PROGRAM, "-c", "import " + module))
                                .exitCode()
                        == 0;
    }
}
