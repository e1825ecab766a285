package io.trivet.aging;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Structure;

/** Two calls of glibc 2.33 or newer, on a 64-bit machine. */
public interface Libc extends Library {
    Libc INSTANCE = Native.load("c", Libc.class);

    /** The process's CPU time in microseconds. Java has it only in steps of 10 ms. */
    long clock();

    MallocInfo mallinfo2();

    /** See mallinfo(3). */
    @Structure.FieldOrder("fields")
    final class MallocInfo extends Structure implements Structure.ByValue {
        private static final int HBLKHD = 4;
        private static final int UORDBLKS = 7;

        public long[] fields = new long[10];

        /** What was allocated and not freed. Unlike resident memory, it leaves out the Java heap and free chunks. */
        long allocatedBytes() {
            return fields[HBLKHD] + fields[UORDBLKS];
        }
    }
}
