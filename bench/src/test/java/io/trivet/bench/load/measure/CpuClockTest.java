package io.trivet.bench.load.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.JavaProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class CpuClockTest {
    private static final String C2 = "C2 CompilerThre";
    private static final long BURNT_NANOS = 500_000_000;

    /** For each line of its input, a thread of that name uses CPU time. Only a compiler's thread then stays. */
    static final class Burner {
        private Burner() {}

        public static void main(String[] arguments) throws Exception {
            BufferedReader names = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String name = "warm-up"; name != null; name = names.readLine()) {
                Thread thread = new Thread(Burner::burn, name);
                thread.start();
                thread.join();
                System.out.println("exited");
            }
        }

        private static void burn() {
            while (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() < BURNT_NANOS) {
                Thread.onSpinWait();
            }
            while (Thread.currentThread().getName().equals(C2)) {
                System.out.println("stays");
                LockSupport.park();
            }
        }
    }

    @Test
    void when_threadsWork_then_oneThatHasExitedCounts_andACompilerCountsApart() throws IOException {
        Process burner =
                new ProcessBuilder(JavaProgram.command(List.of("-Xint"), Burner.class.getName(), List.of())).start();
        try (BufferedReader done = burner.inputReader(StandardCharsets.UTF_8);
                PrintStream names = new PrintStream(burner.getOutputStream(), true, StandardCharsets.UTF_8)) {
            assertEquals("exited", done.readLine());
            CpuClock clock = new CpuClock(burner.pid());
            names.println("worker");
            assertEquals("exited", done.readLine());
            names.println(C2);
            assertEquals("stays", done.readLine());
            Cost cost = clock.read();
            assertEquals(2, Math.round(cost.cpuSeconds() * 1e9 / BURNT_NANOS));
            assertEquals(1, Math.round(cost.compilerSeconds() * 1e9 / BURNT_NANOS));
            assertEquals(0, cost.periodicSeconds());
        } finally {
            burner.destroyForcibly();
        }
    }
}
