package io.trivet.torture.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Delays each sync of a program, as a network disk does. {@code slowsync.c} says how. */
public final class SlowSync {
    private static final NativeLibrary PROGRAM = NativeLibrary.program("slowsync");

    private SlowSync() {}

    /**
     * The wrapper to put before a command; empty for no delay. The command keeps the process id.
     *
     * @throws IllegalStateException when there is no compiler
     */
    public static List<String> wrapper(Duration delay) {
        return delay.isZero()
                ? List.of()
                : List.of(PROGRAM.file().toString(), Long.toString(TimeUnit.MICROSECONDS.convert(delay)));
    }
}
