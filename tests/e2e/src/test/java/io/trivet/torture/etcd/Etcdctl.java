package io.trivet.torture.etcd;

import java.io.IOException;
import java.io.UncheckedIOException;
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
        return read(outputFile);
    }

    String errors() {
        return read(errorFile);
    }

    boolean runs() {
        return process.isAlive();
    }

    void kill9() {
        process.destroyForcibly();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
