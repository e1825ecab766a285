package io.trivet.bench.load;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.options.ToolCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/**
 * {@code bin/bench micro}: runs the JMH benchmarks in the server's test tree. They run in their own JVMs, with the
 * options of a node, and keep their stores on the project's disk.
 */
@Command(
        name = "micro",
        customSynopsis = "bin/bench micro [PATTERN...] [OPTION...]",
        description = {
            "Runs JMH microbenchmarks: applying, reading, encoding.",
            "PATTERN is a regular expression for benchmark names; all benchmarks by default.",
            "OPTION is one of JMH: -l lists the benchmarks, -prof gc measures allocation, -f 5 forks five JVMs."
        })
final class MicroCommand implements ToolCommand {

    private static final List<String> NODE = List.of(
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-XX:+UseSerialGC",
            "-Xmx512m");

    @Unmatched
    private List<String> arguments = new ArrayList<>();

    /** JMH prints the progress. */
    @Override
    public int run(PrintStream out) throws IOException, InterruptedException {
        Path root = ProjectRoot.find().directory();
        Path libraries = root.resolve("cli/target/lib");
        Path scratch = Files.createDirectories(root.resolve("data").resolve("micro"));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(NODE);
        command.addAll(List.of("-Djava.library.path=" + libraries.resolve("native"), "-Djava.io.tmpdir=" + scratch));
        command.addAll(List.of("-cp", classPath(root.resolve("server/target"), libraries), "org.openjdk.jmh.Main"));
        command.addAll(arguments);
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0 ? CORRECT : CANNOT_RUN;
    }

    private static String classPath(Path build, Path libraries) {
        return Stream.of(
                        build.resolve("test-classes"),
                        build.resolve("classes"),
                        libraries.resolve("*"),
                        build.resolve("jmh/*"))
                .map(Path::toString)
                .collect(Collectors.joining(":"));
    }
}
