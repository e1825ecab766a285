package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.cli.Main;
import io.trivet.server.cli.process.LogbackLevels;
import io.trivet.server.concurrent.SystemScheduler;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet log-level}, against a node. */
class LogLevelCommandTest {
    private final StringWriter out = new StringWriter();

    @Test
    void when_levelIsChangedAndRestored_then_eachAnswerShowsIt(@TempDir Path folder) throws Exception {
        try (TestNode node = new TestNode(folder, new LogbackLevels(SystemScheduler.INSTANCE))) {
            node.awaitReady();
            String endpoint = "--endpoint=" + node.uri("");
            String configured = run(0, "log-level", endpoint);
            assertTrue(configured.startsWith("solo\n  OFF   com.alipay\n"), configured);
            String changed = run(0, "log-level", "DEBUG", "--logger", "com.alipay", "--for", "5m", endpoint);
            assertTrue(
                    changed.matches("(?s)solo\n  DEBUG com.alipay, OFF again in ([34]m( [0-9]+s)?|5m)\n.*"), changed);
            String refused = run(9, "log-level", "LOUD", endpoint);
            assertTrue(refused.contains("a log level is one of "), refused);
            String withoutLevel = run(2, "log-level", "--logger", "com.alipay", endpoint);
            assertTrue(withoutLevel.contains("--logger and --for need a level"), withoutLevel);

            run(0, "log-level", "debug", endpoint);
            String one = run(0, "log-level", "Configured", "--logger", "com.alipay", endpoint);
            assertTrue(one.startsWith("solo\n  OFF   com.alipay\n"), one);
            assertTrue(one.contains("  DEBUG io.trivet, "), one);
            assertEquals(configured, run(0, "log-level", "Configured", endpoint));
        }
    }

    private String run(int code, String... arguments) {
        out.getBuffer().setLength(0);
        PrintWriter writer = new PrintWriter(out);
        assertEquals(code, Main.run(writer, writer, arguments), out::toString);
        return out.toString();
    }
}
