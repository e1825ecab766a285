package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code conf/logback.xml} makes of the errors of JRaft. */
class LogFormatTest {
    @Test
    void when_aStoppingNodeWasAboutToAskForVotes_then_nothingIsSaid() throws Exception {
        assertEquals("", line(new IllegalStateException("Client service is uninitialized.")));
    }

    @Test
    @Tag("gate")
    void when_aThreadOfJRaftFails_then_allIsSaid() throws Exception {
        String line = line(new IllegalStateException("unforeseen"));
        assertTrue(
                line.matches("(?s)[0-9-]+T[0-9:.]+Z ERROR RepeatedTimer - Run timer failed\\.\\R"
                        + "java.lang.IllegalStateException: unforeseen\\R\\tat io.trivet.*"),
                line);
    }

    private static String line(Throwable thrown) throws Exception {
        LoggerContext context = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(LogFormatTest.class.getResource("/logback.xml"));
        try {
            Logger threads = context.getLogger("com.alipay.sofa.jraft.util");
            Logger timer = context.getLogger(threads.getName() + ".RepeatedTimer");
            LoggingEvent event = new LoggingEvent("", timer, Level.ERROR, "Run timer failed.", thrown, null);
            var appender = (ConsoleAppender<ILoggingEvent>)
                    threads.iteratorForAppenders().next();
            return new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8);
        } finally {
            context.stop();
        }
    }
}
