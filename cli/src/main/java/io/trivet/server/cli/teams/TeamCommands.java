package io.trivet.server.cli.teams;

import io.trivet.server.cli.records.Terminal;
import java.util.List;

/** All commands of this package. */
public final class TeamCommands {
    private TeamCommands() {}

    /** Creates the commands, in the order in which they are added to the command line. */
    public static List<Object> of(Terminal terminal) {
        return List.of();
    }
}
