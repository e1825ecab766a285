package io.trivet.aging;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** Two calls of glibc 2.33 or newer, on a 64-bit machine. */
final class Libc {
    private static final MethodHandle CLOCK = function("clock", JAVA_LONG);
    private static final MethodHandle MALLINFO =
            function("mallinfo2", MemoryLayout.structLayout(MemoryLayout.sequenceLayout(10, JAVA_LONG)));

    // See mallinfo(3).
    private static final int HBLKHD = 4;
    private static final int UORDBLKS = 7;

    private Libc() {}

    @SuppressWarnings("restricted") // the tests enable native access
    private static MethodHandle function(String name, MemoryLayout result) {
        Linker c = Linker.nativeLinker();
        return c.downcallHandle(c.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result));
    }

    /** The process's CPU time in microseconds. Java has it only in steps of 10 ms. */
    static long clock() {
        try {
            return (long) CLOCK.invokeExact();
        } catch (Throwable e) {
            throw new LinkageError("clock", e);
        }
    }

    /** What was allocated and not freed. Unlike resident memory, it leaves out the Java heap and free chunks. */
    static long allocatedBytes() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment info = (MemorySegment) MALLINFO.invoke(arena);
            return info.getAtIndex(JAVA_LONG, HBLKHD) + info.getAtIndex(JAVA_LONG, UORDBLKS);
        } catch (Throwable e) {
            throw new LinkageError("mallinfo2", e);
        }
    }
}
