package io.trivet.server.cli.records;

import java.util.List;

/** All commands of this package. */
public final class RecordCommands {
    private RecordCommands() {}

    /** Creates the commands, in the order in which they are added to the command line. */
    public static List<Object> of(Terminal terminal) {
        return List.of(
                new GetCommand(terminal),
                new PutCommand(terminal),
                new DeleteCommand(terminal),
                new ListCommand(terminal),
                new WatchCommand(terminal),
                new TxnCommand(terminal),
                new LockCommand(terminal),
                new EditCommand(terminal));
    }
}
