package io.trivet.server.cli.teams;

import io.trivet.server.cli.options.CommandGroup;
import java.util.List;
import picocli.CommandLine.Command;

/** All commands of this package. */
public final class TeamCommands {
    /** In the order of the help. */
    public static final List<Class<?>> ALL = List.of(TokenGroup.class, QuotaGroup.class);

    private TeamCommands() {}

    @Command(
            name = "token",
            description = "Creates, lists and revokes tokens. Needs a token with admin.",
            subcommands = {TokenCreateCommand.class, TokenListCommand.class, TokenRevokeCommand.class})
    static final class TokenGroup extends CommandGroup {}

    @Command(
            name = "quota",
            description = "Sets, lists and removes the limits on the records under a prefix.",
            subcommands = {QuotaSetCommand.class, QuotaListCommand.class, QuotaRemoveCommand.class})
    static final class QuotaGroup extends CommandGroup {}
}
