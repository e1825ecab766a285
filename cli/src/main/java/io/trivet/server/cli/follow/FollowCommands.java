package io.trivet.server.cli.follow;

import io.trivet.server.cli.records.Terminal;
import java.util.List;

/** All commands of this package. */
public final class FollowCommands {
    private FollowCommands() {}

    /** Creates the commands, in the order in which they are added to the command line. */
    public static List<Object> of(Terminal terminal) {
        return List.of(new MirrorCommand(terminal), new ExecCommand(terminal));
    }
}
