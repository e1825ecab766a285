package io.trivet.server.cli.options;

import picocli.CommandLine.Command;

/** A command that only has subcommands. */
@Command(synopsisSubcommandLabel = "COMMAND")
public abstract class CommandGroup extends BaseCommand implements Runnable {
    @Override
    public final void run() {
        throw misuse("say what to do");
    }
}
