package io.trivet.server.cli.teams;

import io.trivet.server.cli.options.CommandGroup;
import io.trivet.server.cli.records.Terminal;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** All commands of this package. */
public final class TeamCommands {
    private TeamCommands() {}

    /** Creates the commands, in the order in which they are added to the command line. */
    public static List<Object> of(Terminal terminal) {
        return List.of(new TokenGroup(terminal), new QuotaGroup(terminal));
    }

    /** A group whose subcommands need the terminal, so that picocli cannot create them from their classes. */
    private abstract static class Group extends CommandGroup {
        private final List<AdminCommand> subcommands;

        Group(AdminCommand... subcommands) {
            this.subcommands = List.of(subcommands);
        }

        @Spec
        @SuppressWarnings("UnusedMethod") // picocli calls it
        final void addSubcommands(CommandSpec group) {
            subcommands.forEach(command -> group.addSubcommand(null, new CommandLine(command)));
        }
    }

    @Command(name = "token", description = "Creates, lists and revokes tokens. Needs a token with admin.")
    private static final class TokenGroup extends Group {
        TokenGroup(Terminal terminal) {
            super(new TokenCreateCommand(terminal), new TokenListCommand(terminal), new TokenRevokeCommand(terminal));
        }
    }

    @Command(name = "quota", description = "Sets, lists and removes the limits on the records under a prefix.")
    private static final class QuotaGroup extends Group {
        QuotaGroup(Terminal terminal) {
            super(new QuotaSetCommand(terminal), new QuotaListCommand(terminal), new QuotaRemoveCommand(terminal));
        }
    }
}
