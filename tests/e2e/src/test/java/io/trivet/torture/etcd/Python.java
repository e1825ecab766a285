package io.trivet.torture.etcd;

import io.trivet.torture.cluster.Tool;
import java.nio.file.Files;
import java.nio.file.Path;

/** The Python of the distribution, which has the distribution's packages. */
final class Python {
    static final String PROGRAM = "/usr/bin/python3";

    private Python() {}

    static boolean has(String module) {
        return Files.isExecutable(Path.of(PROGRAM))
                && Tool.of(PROGRAM, "-c", "import " + module).exitCode() == 0;
    }
}
