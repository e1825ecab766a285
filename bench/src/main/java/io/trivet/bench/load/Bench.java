package io.trivet.bench.load;

import io.trivet.bench.load.archive.ArchiveCommand;
import io.trivet.bench.load.commands.CommandsCommand;
import io.trivet.bench.load.compare.CompareCommand;
import io.trivet.bench.load.failover.FailoverCommand;
import io.trivet.bench.load.large.LargeCommand;
import io.trivet.bench.load.pair.PairCommand;
import io.trivet.bench.load.watch.WatchCommand;
import io.trivet.torture.options.CommandLines;
import io.trivet.torture.options.ToolCommand;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine.Command;

/** The entry point of {@code bin/bench}. */
@Command(
        name = "bin/bench",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            RunCommand.class,
            CompareCommand.class,
            PairCommand.class,
            LargeCommand.class,
            WatchCommand.class,
            ArchiveCommand.class,
            FailoverCommand.class,
            CommandsCommand.class,
            MicroCommand.class
        },
        footer = {
            "TRIVET_JAVA_OPTS goes to the nodes. Everything that is read is checked.",
            "Exit code: 0 measured, 1 a response was wrong, 2 it could not run."
        })
public final class Bench implements ToolCommand {

    Bench() {}

    /** Runs a command line, and exits with its exit code. */
    public static void main(String[] arguments) {
        System.exit(CommandLines.run(new Bench(), List.of(arguments), System.out, System.err));
    }

    /** Without a subcommand there is only the help. */
    @Override
    public int run(PrintStream out) {
        out.print(CommandLines.help(this));
        return CANNOT_RUN;
    }
}
