package io.trivet.bench.load.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.ProcessFigures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class CompilerThreadsTest {
    private static final String C1 = "C1 CompilerThre";
    private static final String C2 = "C2 CompilerThre";

    @TempDir
    private Path tasks;

    private void thread(int id, String name, int hundredths) throws IOException {
        Path thread = Files.createDirectories(tasks.resolve(Integer.toString(id)));
        Files.writeString(thread.resolve("comm"), name + "\n");
        Files.writeString(thread.resolve("schedstat"), hundredths * 10_000_000L + " 7 9\n");
    }

    @Test
    void when_threadsRun_then_onlyTheCompilersTimeSinceTheFirstSampleCounts() throws IOException {
        thread(1, "odd) name", 100);
        thread(2, C1, 100);
        thread(3, C2, 100);
        CpuClock threads = new CpuClock(tasks, () -> new ProcessFigures(0, 0, 0, Duration.ZERO));
        thread(1, "odd) name", 900);
        thread(2, C1, 120);
        thread(3, C2, 150);
        threads.sample();
        assertEquals(0.2, threads.read().c1Seconds());
        assertEquals(0.5, threads.read().c2Seconds());
    }

    @Test
    void when_compilersStartAndExit_then_allTheirTimeStays() throws IOException {
        CpuClock threads = new CpuClock(tasks, () -> new ProcessFigures(0, 0, 0, Duration.ZERO));
        thread(4, C2, 100);
        threads.sample();
        LocalCluster.deleteTree(tasks.resolve("4"));
        thread(5, C2, 50);
        threads.sample();
        assertEquals(1.5, threads.read().c2Seconds());
    }
}
