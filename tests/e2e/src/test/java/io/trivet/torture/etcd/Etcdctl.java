package io.trivet.torture.etcd;

import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A command of etcdctl that runs beside the test, such as a watch. */
record Etcdctl(Process process, Path outputFile, Path errorFile) {

    /** @param folder gets the files with what it prints */
    static Etcdctl start(Path folder, String endpoints, String... command) throws IOException {
        Path output = Files.createTempFile(folder, command[0], ".out");
        Path errors = Files.createTempFile(folder, command[0], ".err");
        ProcessBuilder builder = new ProcessBuilder(Etcd.command(endpoints, command))
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        builder.environment().put("ETCDCTL_API", "3");
        return new Etcdctl(builder.start(), output, errors);
    }

    String output() {
        return Unchecked.get(() -> Files.readString(outputFile));
    }

    String errors() {
        return Unchecked.get(() -> Files.readString(errorFile));
    }

    boolean runs() {
        return process.isAlive();
    }

    void kill9() {
        process.destroyForcibly();
    }
}
