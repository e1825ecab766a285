package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.junit.TrivetCluster;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/configuration.md: each prints what stands there, apart from times and IDs. */
@Tag("gate:tools")
class ConfigurationPageIT {
    private static final Path ROOT = ProjectRoot.find().directory();
    private static final Pattern STEP = Pattern.compile("(?m)^\\$ (.*)\n((?:(?!\\$ |```).*\n)*)");
    private static final String ROOT_TOKEN = "the-root-token-of-a-test";

    @TempDir
    private Path home;

    private final Map<String, String> environment = new HashMap<>(Map.of(
            "PATH", ROOT.resolve("bin") + ":" + System.getenv("PATH"),
            "TRIVET_BUILD", "never",
            "GIT_CONFIG_NOSYSTEM", "1"));
    private final List<Process> background = new ArrayList<>();

    @Test
    void when_thePageIsTyped_then_aBadDeployIsFoundAndUndone() throws Exception {
        List<MatchResult> steps = STEP.matcher(Files.readString(ROOT.resolve("docs/configuration.md")))
                .results()
                .toList();
        assertFalse(steps.isEmpty());
        environment.put("GIT_CONFIG_GLOBAL", write("gitconfig", "[user]\nname = Ann\nemail = ann@example.com\n"));
        environment.put("TRIVET_TOKEN_FILE", write("root.token", ROOT_TOKEN));
        try (TrivetCluster cluster =
                InProcess.cluster(1).set("auth.root_token", ROOT_TOKEN).start()) {
            environment.put("TRIVET_ENDPOINT", cluster.endpoints()[0]);
            for (MatchResult step : steps) {
                type(step.group(1), step.group(2));
            }
        } finally {
            for (Process process : background) {
                process.destroy();
                process.waitFor();
            }
        }
    }

    private void type(String command, String expected) throws IOException {
        if (command.endsWith(" &")) {
            ProcessBuilder builder = new ProcessBuilder(bash("exec " + command.replace(" &", "")));
            builder.environment().putAll(environment);
            background.add(builder.redirectOutput(home.resolve("background.log").toFile())
                    .start());
        } else if (command.startsWith("cat ")) { // the mirror follows a moment later
            Poll.until(() -> run(command).output().equals(expected));
        } else {
            assertEquals(masked(expected), masked(run(command).checked().output()), command);
        }
    }

    private Tool run(String command) {
        return Tool.run(Clusters.PATIENCE, environment, bash(command));
    }

    private List<String> bash(String command) {
        return List.of("bash", "-eo", "pipefail", "-c", "exec 2>&1; cd \"$0\"; " + command, home.toString());
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(home.resolve(name), text).toString();
    }

    private static String masked(String text) {
        return text.replaceAll("(?m)^\\d{4}-\\S+Z|\\b[0-9a-f]{16}\\b", "…");
    }
}
