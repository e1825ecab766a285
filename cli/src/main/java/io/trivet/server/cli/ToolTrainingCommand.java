package io.trivet.server.cli;

import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.ToolCommand;
import io.trivet.server.failure.ExitCode;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs the common commands against a node of {@link TrainingCommand}, in a JVM of its own. That JVM's archive is for all commands
 * but a node. A JVM loads every archived class at its start, so a command belongs here only if it needs few classes of its own, or
 * scripts run it often.
 */
@Command(name = ToolTrainingCommand.NAME, hidden = true, description = "For the build: runs the common commands.")
final class ToolTrainingCommand extends ToolCommand {
    static final String NAME = "training-tools";

    private static final List<String> COMMANDS = List.of(
            "put tools/a text --ttl 1m",
            "get tools/a",
            "get tools/a --json",
            "get tools/none --quiet",
            "list tools/",
            "history tools/a",
            "export tools/",
            "delete tools/a",
            "status");

    @Parameters(paramLabel = "HOST:PORT")
    private String node = "";

    @Option(names = "--tls")
    private List<String> tls = List.of();

    @Override
    protected void run() throws ClusterException {
        for (String command : COMMANDS) {
            run(command + " --endpoint " + node, List.of());
        }
        run("put tools/a text --endpoint https://" + node, tls);
    }

    private void run(String command, List<String> options) throws ClusterException {
        String[] arguments = Stream.concat(Stream.of(command.split(" ", 0)), options.stream())
                .toArray(String[]::new);
        if (Main.run(out(), err(), arguments) > ExitCode.NEGATIVE.code()) {
            throw new ClusterException("this fails: " + String.join(" ", arguments));
        }
    }
}
