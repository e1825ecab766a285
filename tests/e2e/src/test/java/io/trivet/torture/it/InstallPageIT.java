package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.Namespaces;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The commands of docs/install.md, from the archive to a cluster. A server is a network namespace with a home directory, which stand-ins for
 * ssh and scp enter. {@code dist/check-deb} runs the package's commands.
 */
@Tag("gate:tools")
class InstallPageIT {
    private static final String PAGE = "docs/install.md";
    private static final String ARCHIVE = "Other Linux systems";
    private static final int MAX_COMMANDS = 12;
    private static final int SERVERS = 4;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Pattern SEVERAL = Pattern.compile("&&|[;|`]|\\$\\(|\\b(for|while|xargs)\\b");

    @TempDir
    private Path folder;

    private static List<String> commands(String file, String heading) {
        return Page.section(file, heading).asScript().blocks().get(0).lines().toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Debian and Ubuntu", ARCHIVE})
    void when_theCommandsAreCounted_then_twelveLeadToTheStatus(String heading) {
        List<String> commands = commands(PAGE, heading);
        assertTrue(commands.size() <= MAX_COMMANDS, commands::toString);
        assertEquals(
                List.of(), commands.stream().filter(SEVERAL.asPredicate()).toList(), "lines with several commands");
        assertEquals("trivet status", commands.get(commands.size() - 1));
    }

    @Test
    void when_thePageIsFollowed_then_theClusterIsClosed_andTakesAnotherServer() throws IOException {
        assumeTrue(Own.NETWORK.missing().isEmpty(), () -> Own.NETWORK.missing().orElseThrow());
        try (Namespaces servers = Namespaces.create(SERVERS)) {
            packArchive();
            List<String> page = commands(PAGE, ARCHIVE);
            String first = run(servers, page);
            assertTrue(first.contains("formed the cluster production"), first);
            assertEquals(2, followers(first), first);

            assertEquals(
                    "401",
                    run(
                            servers,
                            List.of(
                                    "curl -s -o /dev/null -w '%{http_code}' --noproxy '*' --cacert production/operator/ca.crt https://10.0.0.1:8001/v1/kv/k")));

            // The page's lines for a third server copy and start the fourth, in place of the package's.
            List<String> adding = commands("docs/members.md", "Add a member");
            List<String> copyAndStart = page.stream()
                    .filter(line -> line.matches("(scp|ssh) .*node3.*"))
                    .map(line -> line.replace("node3", "node4").replace("10.0.0.3", "10.0.0.4"))
                    .toList();
            assertEquals(4, adding.size(), adding::toString);
            String grown = run(
                    servers,
                    List.of(
                            page.get(1),
                            adding.get(0),
                            copyAndStart.get(0),
                            copyAndStart.get(1),
                            adding.get(3),
                            "ssh 10.0.0.4 trivet-VERSION-linux-x64/bin/trivet status --config node4/trivet.yaml"));
            assertEquals(3, followers(grown), grown);
        }
    }

    private static long followers(String status) {
        return status.lines()
                .filter(line -> line.matches("node\\d +.*\\bfollower\\b.*"))
                .count();
    }

    /** Its launcher runs that of the checkout. */
    private void packArchive() throws IOException {
        String name = "trivet-VERSION-linux-x64";
        Path bin =
                Files.createDirectories(folder.resolve("packed").resolve(name).resolve("bin"));
        String launcher = "#!/bin/sh\nexec '" + ProjectRoot.find().directory() + "/bin/trivet' \"$@\"\n";
        assertTrue(Files.writeString(bin.resolve("trivet"), launcher).toFile().setExecutable(true));
        Path workstation = Files.createDirectory(folder.resolve("workstation"));
        Tool.system("tar", "-czf", workstation + "/" + name + ".tar.gz", "-C", folder + "/packed", name);
    }

    /** Runs commands in one shell on the workstation, and returns what they print. */
    private String run(Namespaces servers, List<String> commands) throws IOException {
        String script = String.join("\n", commands);
        StringBuilder namespaces = new StringBuilder();
        for (int i = 0; i < SERVERS; i++) {
            String host = servers.members().get(i).host();
            Files.createDirectories(folder.resolve(host));
            script = script.replace("10.0.0." + (i + 1), host);
            namespaces
                    .append(" [")
                    .append(host)
                    .append("]='")
                    .append(String.join(" ", servers.prefix(i)))
                    .append("'");
        }
        String standIns = """
                declare -A enter=(%s)
                ssh() { (cd "../$1" && unset TRIVET_CONFIG && ${enter[$1]} sh -c "${*:2}"); }
                scp() { local host=${*: -1}; cp "${@:1:$#-1}" "../${host%%:}/"; }
                cd "$WORKSTATION"
                """.formatted(namespaces);
        Map<String, String> environment =
                Map.of("WORKSTATION", folder.resolve("workstation").toString());
        Tool tool = Tool.run(LIMIT, environment, List.of("bash", "-euo", "pipefail", "-c", standIns + script));
        System.out.println(script + "\n" + tool.output() + tool.messages());
        return tool.checked().output();
    }
}
