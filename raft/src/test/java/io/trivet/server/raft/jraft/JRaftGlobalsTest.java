package io.trivet.server.raft.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.storage.io.LocalDirReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.sun.management.ThreadMXBean;
import io.trivet.server.raft.snapshot.Snapshots;
import io.trivet.testing.JavaProcess;
import java.io.BufferedReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("its process has the ports of all nodes for a moment, so none could listen again")
class JRaftGlobalsTest {
    /** The size itself, and what a reader of files needs besides. */
    private static final long MOST_BYTES = Snapshots.PART_BYTES + (256 << 10);

    @Test
    void when_leaderReadsPartOfSnapshot_then_itDoesNotCopyItAgainForEachKibibyte(@TempDir Path folder)
            throws Exception {
        Path file = folder.resolve("000001.sst");
        Files.write(file, new byte[2 * Snapshots.PART_BYTES]);
        long allocated = run(Reading.class, file.toString());
        assertTrue(allocated < MOST_BYTES, () -> "a part of a snapshot took " + allocated + " bytes");
    }

    @Test
    void when_entriesWereSent_then_theirBufferIsNotKept() throws Exception {
        assertEquals(0, run(Sending.class));
    }

    /**
     * Runs a class in a process of its own, as JRaft takes its settings once, and tests before this one use JRaft. Returns the number that it
     * prints last.
     */
    private static long run(Class<?> main, String... arguments) throws Exception {
        Process process = JavaProcess.of(main, arguments).start();
        try (BufferedReader out = process.inputReader()) {
            String told = String.join("\n", out.lines().toList());
            assertEquals(0, process.waitFor(), told);
            return Long.parseLong(told.substring(told.lastIndexOf('\n') + 1));
        }
    }

    /** Uses a buffer as JRaft does for entries, and tells how many it keeps then. */
    static final class Sending {
        private Sending() {}

        public static void main(String[] arguments) {
            JRaftGlobals.load();
            ByteBufferCollector.allocateByRecyclers(512 << 10).recycle();
            System.out.println(ByteBufferCollector.threadLocalSize());
        }
    }

    /** Reads one part of a file as JRaft does for a member, and tells how many bytes were allocated for that. */
    static final class Reading {
        private Reading() {}

        public static void main(String[] arguments) throws Exception {
            JRaftGlobals.load();
            Path file = Path.of(arguments[0]);
            read(file); // what is allocated only once
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            int read = read(file);
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            if (read != Snapshots.PART_BYTES) {
                throw new AssertionError("read " + read + " bytes");
            }
            System.out.println(allocated);
        }

        private static int read(Path file) throws Exception {
            ByteBufferCollector buffer = ByteBufferCollector.allocate();
            LocalDirReader reader = new LocalDirReader(file.getParent().toString());
            return reader.readFile(buffer, file.getFileName().toString(), 0, Snapshots.PART_BYTES);
        }
    }
}
