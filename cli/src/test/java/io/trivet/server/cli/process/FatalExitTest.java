package io.trivet.server.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.trivet.server.cli.Main;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.testing.JavaProcess;
import io.trivet.testing.RecordedLog;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last words of a node. */
class FatalExitTest {
    @Test
    void when_theNodeCannotStart_then_theLogSaysWhyAndTheExitCode(@TempDir Path folder) throws Exception {
        StringWriter err = new StringWriter();
        try (RecordedLog log = new RecordedLog("io.trivet.server.FatalExit");
                ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int code = Main.run(
                    new PrintWriter(err),
                    new PrintWriter(err),
                    "server",
                    "--set",
                    "data_dir=" + folder,
                    "--set",
                    "http.listen=127.0.0.1:" + taken.getLocalPort());
            assertEquals(ExitCode.ADDRESS.code(), code);
            assertEquals("", err.toString());
            ILoggingEvent last = log.events().get(log.events().size() - 1);
            assertEquals(Level.ERROR, last.getLevel());
            assertNull(last.getThrowableProxy());
            assertTrue(
                    last.getFormattedMessage()
                            .startsWith("the node ends with exit code 5: cannot listen on the http address"),
                    last::getFormattedMessage);
        }
    }

    /** A restart for a takeover may be refused for a moment. A service manager must try again. */
    @Test
    void when_aNodeThatHasRunIsRefused_then_onlyDivergenceOrAnOldMemberKeepsItDown() {
        for (Reason reason : Reason.values()) {
            assertEquals(
                    reason == Reason.DIVERGED || reason == Reason.OLD_MEMBER
                            ? ExitCode.DATA_DIRECTORY
                            : ExitCode.STORAGE,
                    FatalExit.code(reason.because("refused")),
                    reason::name);
        }
    }

    @Test
    void when_theProcessIsTerminated_then_theLastLineSaysTheExitCode() throws Exception {
        Process process = JavaProcess.of(Starting.class).start();
        try (BufferedReader out = process.inputReader()) {
            assertEquals("runs", out.readLine());
            process.toHandle().destroy(); // Process.destroy closes what it prints
            assertTrue(process.waitFor(30, TimeUnit.SECONDS));
            List<String> told = out.lines().toList();
            assertTrue(
                    told.get(told.size() - 1).matches("\\S+Z INFO .* the node ends with exit code 143"),
                    told::toString);
            assertEquals(143, process.exitValue());
        } finally {
            process.destroyForcibly();
        }
    }

    /** A node that waits for others. */
    static final class Starting {
        private Starting() {}

        public static void main(String[] arguments) throws InterruptedException {
            FatalExit end = new FatalExit(() -> {}, why -> {});
            Runtime.getRuntime().addShutdownHook(new Thread(() -> end.stop(null)));
            System.out.println("runs");
            new CountDownLatch(1).await();
        }
    }
}
