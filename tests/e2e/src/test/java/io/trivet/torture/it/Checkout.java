package io.trivet.torture.it;

import io.trivet.testing.FreePorts;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The project's scripts and configurations in a folder of their own, with free ports. */
record Checkout(Path root, List<Integer> ports) {
    static final List<String> NODES = List.of("node1", "node2", "node3");
    static final Duration LIMIT = Duration.ofMinutes(2);

    /** How a played JVM begins, so that what it prints is data. */
    static final String USERS_OUTPUT = "case $1 in -Dtrivet.output=*) exec >&\"${1#*=}\" ;; esac\n";

    private static final List<String> PORTS = List.of("7001", "7002", "7003", "8001", "8002", "8003");

    /** One with the server as it is built. */
    static Checkout withServer(Path root) throws IOException {
        Checkout checkout = of(root);
        Files.createSymbolicLink(
                root.resolve("cli"), ProjectRoot.find().directory().resolve("cli"));
        return checkout;
    }

    /**
     * One in which {@code java}, {@code curl} and {@code ps} are played: java prints its arguments, or holds a data folder as a node
     * does; every node answers; ps knows of nobody. Only what bin/cluster asks about files goes to the real Trivet.
     */
    static Checkout withPlayers(Path root) throws IOException {
        Checkout checkout = of(root);
        Path lib = Files.createDirectories(root.resolve("cli/target/lib"));
        Files.createFile(lib.resolve("trivet.jar"));
        Files.createDirectories(root.resolve("tests/torture/target/lib"));
        Files.createDirectories(root.resolve("bench/target/lib"));
        checkout.player(
                "java",
                USERS_OUTPUT
                        + """
                case " $* " in
                  " -version ") echo 'openjdk version "25.0.1" 2025-10-21' >&2 ;;
                  *" cluster-script "*)
                    while [ "$1" != cluster-script ]; do shift; done
                    JAVA_HOME='JDK' exec 'PROJECT/bin/trivet' "$@" ;;
                  *" member list "*) printf 'node%s voter\\n' ${MEMBERS:-1 2 3} ;;
                  *" server "*)
                    node=$(basename "${@: -1}" .yaml)
                    mkdir -p "data/$node/store"
                    echo "{}" > "data/$node/node.json"
                    exec 5> "data/$node/LOCK"
                    rm -f "data/$node/end"
                    mkfifo "data/$node/end"
                    read -r < "data/$node/end" ;;
                  *) printf '%s\\n' "$@" ;;
                esac
                """.replace("JDK", System.getProperty("java.home")).replace(
                                "PROJECT", ProjectRoot.find().directory().toString()));
        checkout.player("curl", "echo \"$*\" >> curl.log\nprintf '\\n200'\n");
        checkout.player("ps", "exit 1\n");
        return checkout;
    }

    private static Checkout of(Path root) throws IOException {
        Path project = ProjectRoot.find().directory();
        List<Integer> ports = FreePorts.some(PORTS.size());
        for (String folder : List.of("bin", "conf")) {
            Files.createDirectories(root.resolve(folder));
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(project.resolve(folder), Files::isRegularFile)) {
                for (Path file : files) {
                    Files.copy(file, root.resolve(folder).resolve(file.getFileName()));
                }
            }
        }
        for (String node : NODES) {
            Path file = root.resolve("conf/" + node + ".yaml");
            String text = Files.readString(file);
            for (int i = 0; i < PORTS.size(); i++) {
                text = text.replace(":" + PORTS.get(i), ":" + ports.get(i));
            }
            Files.writeString(file, text);
        }
        return new Checkout(root, ports);
    }

    /** Has a bash script take the part of a command. */
    void player(String command, String script) throws IOException {
        Path file = Files.createDirectories(root.resolve("players")).resolve(command);
        Files.writeString(file, "#!/usr/bin/env bash\n" + script);
        file.toFile().setExecutable(true);
    }

    /** Runs one of the scripts, by its path from the root. */
    Tool run(String script, String... arguments) {
        return run(Map.of(), script, arguments);
    }

    Tool run(Map<String, String> environment, String script, String... arguments) {
        Map<String, String> all = environment();
        all.putAll(environment);
        return Tool.run(
                LIMIT,
                all,
                Stream.concat(Stream.of(root.resolve(script).toString()), Stream.of(arguments))
                        .toList());
    }

    /** What a process needs to meet the players. */
    Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(Map.of("TRIVET_BUILD", "never"));
        if (Files.exists(root.resolve("players"))) {
            environment.put("JAVA_HOME", "");
            environment.put("PATH", root.resolve("players") + ":" + System.getenv("PATH"));
        }
        return environment;
    }

    /** Kills whoever was started from here. */
    void end() {
        ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains(root.toString()))
                .forEach(ProcessHandle::destroyForcibly);
    }
}
