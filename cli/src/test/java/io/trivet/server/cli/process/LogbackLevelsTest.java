package io.trivet.server.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.service.LogLevels;
import io.trivet.testing.RecordedLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogbackLevelsTest {
    private static final String LOGGER = "io.trivet.test.LogLevels";

    @Test
    void when_theTimeOfAChangeIsOver_then_theConfiguredLevelAppliesAgain() {
        new RecordedLog(LOGGER).close(); // makes the logger, once SLF4J is set up
        ManualScheduler clock = new ManualScheduler();
        LogLevels levels = new LogbackLevels(clock);
        levels.change(LOGGER, "DEBUG", Duration.ofSeconds(5));
        clock.advance(Duration.ofMillis(4_999));
        assertEquals(List.of("DEBUG"), own(levels));
        clock.advance(Duration.ofMillis(1));
        assertEquals(List.of(), own(levels), "it has the level of its parent");
    }

    /** The level that the logger has itself, if it has one. */
    private static List<String> own(LogLevels levels) {
        return levels.all().stream()
                .filter(logger -> logger.logger().equals(LOGGER))
                .map(LogLevels.LoggerLevel::level)
                .toList();
    }
}
