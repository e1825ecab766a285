package io.trivet.server.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.JavaProcess;
import java.io.BufferedReader;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("its process has the ports of all nodes for a moment, so none could listen again")
class ShutdownWatchdogTest {
    private static final int EXIT_CODE = 99;

    @Test
    void when_orderlyStopHangs_then_theProcessEndsAllTheSame() throws Exception {
        Process process = JavaProcess.of(Hanging.class).start();
        try (BufferedReader out = process.inputReader()) {
            assertEquals("runs", out.readLine());
            process.toHandle().destroy(); // Process.destroy closes what it prints
            assertTrue(process.waitFor(30, TimeUnit.SECONDS));
            String told = String.join("\n", out.lines().toList());
            assertTrue(
                    told.contains("the stop took longer than 100 ms and is cut short; the node ends with exit code 99"),
                    told);
            assertEquals(EXIT_CODE, process.exitValue());
        } finally {
            process.destroyForcibly();
        }
    }

    /** A process whose stop never ends. */
    static final class Hanging {
        private Hanging() {}

        public static void main(String[] arguments) throws InterruptedException {
            Runtime.getRuntime().addShutdownHook(new Thread(Hanging::stop));
            System.out.println("runs");
            new CountDownLatch(1).await();
        }

        private static void stop() {
            ShutdownWatchdog.after(Duration.ofMillis(100), EXIT_CODE, Runtime.getRuntime()::halt);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
