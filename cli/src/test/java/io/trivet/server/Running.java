package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.server.cli.Main;
import io.trivet.server.cli.process.LocaleCharset;
import io.trivet.server.cli.records.Terminal;
import io.trivet.testing.Poll;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** A command that runs on a thread of this process, until it exits or is closed. */
final class Running implements AutoCloseable {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final StringWriter err = new StringWriter();
    private final CompletableFuture<Integer> code = new CompletableFuture<>();
    private final Thread thread;

    Running(TestNode node, String... arguments) {
        Terminal terminal = new Terminal(InputStream.nullInputStream(), out, false, LocaleCharset.UTF_8);
        PrintWriter text = new PrintWriter(out, true, StandardCharsets.UTF_8);
        thread = Thread.ofPlatform()
                .start(() -> code.complete(Main.run(terminal, text, new PrintWriter(err), Run.at(node, arguments))));
    }

    /** What it has printed so far, on both streams. */
    String printed() {
        return out.toString(StandardCharsets.UTF_8) + err;
    }

    /** Waits for a condition, and fails if the command exits first. */
    void await(Poll.Check<Exception> condition) throws Exception {
        Poll.until(() -> {
            boolean hadExited = code.isDone();
            boolean holds = condition.holds();
            assertFalse(hadExited && !holds, this::printed);
            return holds;
        });
    }

    void awaitPrinted(String text) throws Exception {
        await(() -> printed().contains(text));
    }

    Run awaitExit() {
        return new Run(code.join(), out.toString(StandardCharsets.UTF_8), err.toString());
    }

    @Override
    public void close() {
        thread.interrupt();
        code.join();
    }
}
