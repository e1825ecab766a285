package io.trivet.server.cli.follow;

import io.trivet.client.TrivetClient;
import io.trivet.server.cli.follow.Follower.Revision;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.process.Decoding;
import io.trivet.server.cli.process.Program;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet exec}. */
@Command(
        name = "exec",
        description = {
            "Runs a command with the keys under a prefix as environment variables, and restarts it when they change.",
            "Exits with the command's exit code. The command keeps running through an outage.",
            "Exits with 2 if a key cannot be a variable. The command inherits no descriptors but 0, 1 and 2."
        })
final class ExecCommand extends FollowCommand {
    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "the command and its arguments, after \"--\"")
    private List<String> command = List.of();

    @Option(
            names = "--allow",
            paramLabel = "VARIABLE",
            split = ",",
            description = "let a key set this variable, although it can make the command run other code, as PATH can")
    private Set<String> allowed = Set.of();

    @Option(
            names = "--stop-timeout",
            paramLabel = "TIME",
            converter = FlagConverter.Time.class,
            description = "how long the command may take to exit before a restart, until it is killed; by default 10s")
    private Duration stopTimeout = Duration.ofSeconds(10);

    ExecCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int follow(TrivetClient client, Bursts bursts) throws InterruptedException {
        requireLast(command);
        try (Follower follower = open(client, bursts)) {
            Variables variables = variables(follower, follower.latest().orElseThrow());
            if (!variables.isComplete()) {
                warn("the command is not started, as it would lack a key");
                return ExitCode.CONFIGURATION.code();
            }
            try (Program program = Program.start(command, variables.values())) {
                try {
                    restartOnChanges(program, variables.values(), follower, bursts);
                    return program.waitFor();
                } finally {
                    program.terminate(stopTimeout); // what the command has left would keep its environment for ever
                }
            }
        } catch (IOException e) {
            warn(String.valueOf(e.getMessage()));
            return Program.exitCodeOf(e);
        }
    }

    /** Returns once the command has exited by itself, or a signal has asked it to. */
    private void restartOnChanges(Program program, Map<String, String> first, Follower follower, Bursts bursts)
            throws IOException, InterruptedException {
        Map<String, String> running = first;
        CompletableFuture<?> exit = endAtExit(program, bursts);
        while (bursts.await(FOR_EVER)) {
            Revision revision = follower.latest().orElse(null);
            if (revision == null) {
                continue;
            }
            Variables variables = variables(follower, revision);
            Map<String, String> next = variables.values();
            if (!variables.isComplete()) {
                warn("the command keeps its environment, as that of revision " + revision.number()
                        + " would lack a key");
            } else if (!next.equals(running) && fits(program, next, revision) && exit.cancel(false)) {
                if (!program.restart(next, stopTimeout)) {
                    warn("the command is stopping, so it does not get revision " + revision.number());
                    return;
                }
                warn("restarted the command with revision " + revision.number());
                running = next;
                exit = endAtExit(program, bursts);
            }
        }
    }

    /** Ends the wait for changes when the command exits. Cancelling the future prevents that, unless it is too late. */
    private static CompletableFuture<?> endAtExit(Program program, Bursts bursts) {
        CompletableFuture<?> exit = program.onExit();
        exit.thenRun(bursts::end);
        return exit;
    }

    private Variables variables(Follower follower, Revision revision) {
        Variables variables = Variables.of(revision.records(), allowed, Decoding.charset());
        follower.reportUnusable(variables.skipped());
        return variables;
    }

    private boolean fits(Program program, Map<String, String> environment, Revision revision)
            throws InterruptedException {
        try {
            program.checkStart(environment);
            return true;
        } catch (IOException e) {
            warn("the command keeps its environment, as the system refuses that of revision " + revision.number() + ": "
                    + (e.getCause() == null ? e : e.getCause()).getMessage());
            return false;
        }
    }
}
