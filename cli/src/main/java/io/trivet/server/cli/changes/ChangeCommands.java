package io.trivet.server.cli.changes;

import java.util.List;

/** All commands of this package. */
public final class ChangeCommands {
    /** In the order of the help. */
    public static final List<Class<?>> ALL =
            List.of(ApplyCommand.class, DiffCommand.class, RollbackCommand.class, HistoryCommand.class);

    private ChangeCommands() {}
}
