package io.trivet.server.cli.changes;

import io.trivet.server.cli.records.Terminal;
import java.util.List;

/** All commands of this package. */
public final class ChangeCommands {
    private ChangeCommands() {}

    /** Creates the commands, in the order in which they are added to the command line. */
    public static List<Object> of(Terminal terminal) {
        return List.of(
                new ApplyCommand(terminal),
                new DiffCommand(terminal),
                new RollbackCommand(terminal),
                new HistoryCommand(terminal));
    }
}
