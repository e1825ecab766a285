package io.trivet.server.cli;

import io.trivet.server.cli.archive.ArchiveCommand;
import io.trivet.server.cli.changes.ChangeCommands;
import io.trivet.server.cli.follow.FollowCommands;
import io.trivet.server.cli.migrate.MigrateCommand;
import io.trivet.server.cli.options.CommandGroup;
import io.trivet.server.cli.options.EmptyArguments;
import io.trivet.server.cli.options.HelpRequest;
import io.trivet.server.cli.process.Decoding;
import io.trivet.server.cli.process.Launcher;
import io.trivet.server.cli.process.StandardOutput;
import io.trivet.server.cli.process.StandardOutput.ClosedPipeException;
import io.trivet.server.cli.records.RecordCommands;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.cli.setup.SetupCommand;
import io.trivet.server.cli.systemd.Journal;
import io.trivet.server.cli.takeover.TakeoverCommand;
import io.trivet.server.cli.teams.TeamCommands;
import io.trivet.server.cli.transfer.ExportCommand;
import io.trivet.server.cli.transfer.ImportCommand;
import io.trivet.server.cli.usage.UsageCommand;
import io.trivet.server.failure.ExitCode;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;

/** The command line: {@code bin/trivet}. */
@Command(
        name = "trivet",
        description = "A strongly consistent key-value store that speaks plain HTTP.",
        subcommands = {
            ServerCommand.class,
            InitCommand.class,
            StatusCommand.class,
            CheckCommand.class,
            LeaderCommand.class,
            MemberCommand.class,
            AuthCommand.class,
            LogLevelCommand.class,
            SnapshotCommand.class,
            RestoreCommand.class,
            ArchiveCommand.class,
            MigrateCommand.class,
            SetupCommand.class,
            CertsCommand.class,
            DebugCommand.class,
            CompletionCommand.class,
            ClusterScriptCommand.class,
            TrainingCommand.class,
            ToolTrainingCommand.class
        },
        footer = {
            "",
            "Exit codes:",
            "  0  done",
            "  1  failed unexpectedly; for get, put, delete, txn, lock and edit: a negative result",
            "  2  invalid command line or configuration",
            "  3  out of memory",
            "  4  the data directory cannot be used",
            "  5  cannot listen on an address",
            "  6  the storage or the log failed, or the output cannot be written",
            "  7  the node was removed from the cluster",
            "  8  a backup or import file is corrupt, or has a newer or unknown format",
            "  9  no node responded, there is no leader, or the request was rejected",
            "  10  the outcome of a write is unknown",
            "  11  a lock was lost, and its command was terminated",
            "  70  get, put or another key command failed unexpectedly",
            "  143  graceful shutdown after SIGTERM"
        })
public final class Main extends CommandGroup {
    private Main() {}

    public static void main(String[] arguments) throws IOException {
        Launcher.exitWithScript();
        if (arguments.length > 0 && arguments[0].equals("server")) { // an operator's logback.xml may log there
            System.setOut(new PrintStream(new FileOutputStream(Launcher.output()), true, Charset.defaultCharset()));
        }
        Terminal terminal = Terminal.ofProcess();
        int code = run(
                terminal,
                terminal.locale().writer(terminal.out()),
                terminal.locale().writer(System.err),
                arguments);
        if (code == ExitCode.NEGATIVE.code()) {
            Launcher.confirmExitCode();
        }
        System.exit(code);
    }

    /**
     * Runs the command in the arguments. Blocks until it is done; a node runs until the process exits.
     *
     * @return the exit code of the process
     */
    public static int run(PrintWriter out, PrintWriter err, String... arguments) {
        return run(Terminal.ofProcess(), out, err, arguments);
    }

    /** @param terminal the streams for commands that read input or write binary output */
    public static int run(Terminal terminal, PrintWriter out, PrintWriter err, String... arguments) {
        CommandLine commandLine = commandLine(terminal, arguments);
        commandLine.setExecutionExceptionHandler((failure, command, parsed) -> {
            command.getErr().println(Journal.error("trivet: " + Failures.sentence(failure)));
            return Failures.exitCode(failure).code();
        });
        commandLine.setParameterExceptionHandler((mistake, given) -> Mistakes.explain(mistake));
        commandLine.setExecutionStrategy(parsed -> {
            HelpRequest.check(parsed);
            EmptyArguments.check(parsed);
            Decoding.check(parsed, terminal.locale());
            return new CommandLine.RunLast().execute(parsed);
        });
        commandLine.setPosixClusteredShortOptionsAllowed(false); // or a key -hosts would parse as -h
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.registerConverter(Path.class, Decoding::path);
        if (!terminal.isInteractive()) { // picocli would look at descriptor 1
            commandLine.setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF));
        }
        int code = commandLine.setOut(out).setErr(err).execute(arguments);
        return out.checkError() && code == ExitCode.OK.code() ? explainLostOutput(terminal, err) : code;
    }

    /**
     * Reports a failure to write the output. A PrintWriter hides the cause, but the underlying stream throws it again.
     * A closed pipe is no error: a reader such as head closes it on purpose.
     */
    private static int explainLostOutput(Terminal terminal, PrintWriter err) {
        try {
            terminal.out().flush();
            err.println("trivet: " + StandardOutput.UNWRITABLE);
        } catch (ClosedPipeException e) {
            return ExitCode.OK.code();
        } catch (IOException e) {
            err.println("trivet: " + e.getMessage());
        }
        err.flush();
        return ExitCode.STORAGE.code();
    }

    /** Returns picocli's model of all commands, from which the build generates the man pages. */
    public static CommandLine allCommands() {
        return commandLine(Terminal.ofProcess());
    }

    /**
     * Builds picocli's model with only the named command if possible: inspecting all commands takes longer than running
     * most of them.
     */
    private static CommandLine commandLine(Terminal terminal, String... arguments) {
        CommandFactory factory = new CommandFactory(terminal);
        List<Class<?>> withTerminal = new ArrayList<>(RecordCommands.ALL);
        withTerminal.addAll(ChangeCommands.ALL);
        withTerminal.addAll(FollowCommands.ALL);
        withTerminal.addAll(TeamCommands.ALL);
        withTerminal.addAll(
                List.of(ExportCommand.class, ImportCommand.class, UsageCommand.class, TakeoverCommand.class));
        String named = arguments.length > 0 ? arguments[0] : "";
        for (Class<?> command : withTerminal) {
            if (name(command).equals(named)) {
                return alone(command, factory)
                        .setExpandAtFiles(false); // an argument @FILE is for the command, such as put
            }
        }
        for (Class<?> command : Main.class.getAnnotation(Command.class).subcommands()) {
            boolean describesAll = command == CompletionCommand.class;
            if (name(command).equals(named) && !describesAll) {
                return alone(command, factory);
            }
        }
        CommandLine all = new CommandLine(new Main(), factory);
        withTerminal.forEach(all::addSubcommand);
        return all;
    }

    private static String name(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    private static CommandLine alone(Class<?> command, CommandFactory factory) {
        return new CommandLine(CommandSpec.create().name("trivet"), factory).addSubcommand(command);
    }

    /**
     * Sets the log level for the tools, whose users need a node's warnings but not the rest of its log. Must be called
     * before the first logger is created.
     */
    static void logOnlyWarnings() {
        System.setProperty("trivet.log", "WARN");
    }
}
