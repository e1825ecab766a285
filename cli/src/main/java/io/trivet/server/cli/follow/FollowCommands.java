package io.trivet.server.cli.follow;

import java.util.List;

/** All commands of this package. */
public final class FollowCommands {
    /** In the order of the help. */
    public static final List<Class<?>> ALL = List.of(MirrorCommand.class, ExecCommand.class);

    private FollowCommands() {}
}
