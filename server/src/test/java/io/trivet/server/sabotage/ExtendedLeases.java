package io.trivet.server.sabotage;

import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.ClusterTime.LeaderlessTime;
import java.util.List;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner.Typing;

/**
 * Whatever would end within a minute of a change of leader lives on, as if nobody had led all that time. No signature here may name the
 * class that is broken, which would load it too early.
 */
public final class ExtendedLeases {
    private static final long EXTENSION_MILLIS = 60_000;

    private ExtendedLeases() {}

    @Advice.OnMethodExit
    static void at(
            @Advice.This Object before,
            @Advice.Argument(1) long term,
            @Advice.Return(readOnly = false, typing = Typing.DYNAMIC) Object now) {
        now = extended(before, term, now);
    }

    /** The time, at which everything that is due soon came due while nobody led, if another term has begun. */
    public static Object extended(Object before, long term, Object now) {
        ClusterTime time = (ClusterTime) now;
        if (term == ((ClusterTime) before).term()) {
            return time;
        }
        LeaderlessTime leaderless = new LeaderlessTime(time.millis(), time.millis() + EXTENSION_MILLIS);
        return new ClusterTime(time.millis(), term, List.of(leaderless), time.leaderSince());
    }
}
