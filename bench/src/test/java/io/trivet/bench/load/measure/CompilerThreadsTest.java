package io.trivet.bench.load.measure;

import static io.trivet.bench.load.measure.CompilerThreads.C1;
import static io.trivet.bench.load.measure.CompilerThreads.C2;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class CompilerThreadsTest {
    @TempDir
    private Path tasks;

    /** Each thread also has 7 ticks of system time. */
    private void thread(int id, String name, int userTicks) throws IOException {
        Path thread = Files.createDirectories(tasks.resolve(Integer.toString(id)));
        String stat = id + " (" + name + ") S 1 2 3 0 -1 64 900 0 0 0 " + userTicks + " 7 0 0 20 0\n";
        Files.writeString(thread.resolve("stat"), stat);
    }

    @Test
    void when_threadsRun_then_onlyTheCompilersTimeSinceTheFirstSampleCounts() throws IOException {
        thread(1, "odd) name", 100);
        thread(2, C1, 100);
        thread(3, C2, 100);
        CompilerThreads threads = new CompilerThreads(tasks);
        thread(1, "odd) name", 900);
        thread(2, C1, 120);
        thread(3, C2, 150);
        threads.sample();
        assertEquals(0.2, threads.cpuSeconds(C1));
        assertEquals(0.5, threads.cpuSeconds(C2));
    }

    @Test
    void when_compilersStartAndExit_then_allTheirTimeStays() throws IOException {
        CompilerThreads threads = new CompilerThreads(tasks);
        thread(4, C2, 93);
        threads.sample();
        LocalCluster.deleteTree(tasks.resolve("4"));
        thread(5, C2, 43);
        threads.sample();
        assertEquals(1.5, threads.cpuSeconds(C2));
    }
}
