package io.trivet.bench.load.measure;

import static io.trivet.bench.load.measure.CompilerThreads.C1;
import static io.trivet.bench.load.measure.CompilerThreads.C2;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompilerThreadsTest {
    private static final long SECOND = 1_000_000_000;

    @TempDir
    private Path tasks;

    /** Each thread also has 7 ticks of system time. */
    private void thread(int id, String name, String state, int userTicks) throws IOException {
        Path thread = Files.createDirectories(tasks.resolve(Integer.toString(id)));
        String stat = id + " (" + name + ") " + state + " 1 2 3 0 -1 64 900 0 0 0 " + userTicks + " 7 0 0 20 0\n";
        Files.writeString(thread.resolve("stat"), stat);
    }

    @Test
    void when_threadsRun_then_onlyTheCompilersTimeSinceTheFirstSampleCounts() throws IOException {
        thread(1, "odd) name", "R", 100);
        thread(2, C1, "S", 100);
        thread(3, C2, "S", 100);
        CompilerThreads threads = new CompilerThreads(tasks, 0);
        thread(1, "odd) name", "R", 900);
        thread(2, C1, "S", 120);
        thread(3, C2, "S", 150);
        threads.sample(SECOND);
        assertEquals(0.2, threads.cpuSeconds(C1));
        assertEquals(0.5, threads.cpuSeconds(C2));
    }

    @Test
    void when_compilersStartAndExit_then_allTheirTimeStays() throws IOException {
        CompilerThreads threads = new CompilerThreads(tasks, 0);
        thread(4, C2, "S", 93);
        threads.sample(SECOND);
        LocalCluster.deleteTree(tasks.resolve("4"));
        thread(5, C2, "S", 43);
        threads.sample(2 * SECOND);
        assertEquals(1.5, threads.cpuSeconds(C2));
    }

    @Test
    void when_theKernelCountsWaits_then_theyAreReported() throws IOException {
        thread(3, C2, "S", 100);
        Files.writeString(tasks.resolve("3/schedstat"), "5 1000000000 2\n");
        CompilerThreads threads = new CompilerThreads(tasks, 0);
        Files.writeString(tasks.resolve("3/schedstat"), "6 1750000000 3\n");
        threads.sample(SECOND);
        assertEquals(0.75, threads.waitSeconds());
    }

    @Test
    void when_aRunnableCompilerNeverRuns_then_itHasWaited() throws IOException {
        thread(3, C2, "R", 100);
        CompilerThreads threads = new CompilerThreads(tasks, 0);
        threads.sample(2 * SECOND);
        thread(3, C2, "R", 200);
        threads.sample(3 * SECOND);
        assertEquals(2, threads.waitSeconds());
    }
}
