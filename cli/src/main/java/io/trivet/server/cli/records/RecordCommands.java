package io.trivet.server.cli.records;

import java.util.List;

/** All commands of this package. */
public final class RecordCommands {
    /** In the order of the help. */
    public static final List<Class<?>> ALL = List.of(
            GetCommand.class,
            PutCommand.class,
            DeleteCommand.class,
            ListCommand.class,
            WatchCommand.class,
            TxnCommand.class,
            LockCommand.class,
            EditCommand.class);

    private RecordCommands() {}
}
