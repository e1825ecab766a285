package io.trivet.server.cli.process;

import io.trivet.testing.Poll;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class LogOutputTest {

    private final CountDownLatch hanging = new CountDownLatch(1);
    private final CountDownLatch repaired = new CountDownLatch(1);
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    private final LogOutput output = new LogOutput(new OutputStream() {
        @Override
        public void write(int b) throws IOException {
            hanging.countDown();
            try {
                repaired.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            written.write(b);
        }
    });

    @Test
    void when_standardErrorHangs_then_linesAreQueuedAndThenDropped() throws Exception {
        PrintStream log = new PrintStream(output, false, StandardCharsets.UTF_8);
        log.print("first\n");
        hanging.await();

        log.print("second\n");
        output.write(new byte[2 << 20], 0, 2 << 20);
        log.print("third\n");
        repaired.countDown();

        Poll.until(() -> written.toString(StandardCharsets.UTF_8)
                .matches("first\nsecond\n\\S+ WARN  LogOutput - 2097158 bytes of this log were dropped, .*\\R"));
    }
}
