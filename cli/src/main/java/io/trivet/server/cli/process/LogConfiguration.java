package io.trivet.server.cli.process;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.status.Status;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * A fallback for Logback. With a configuration that it cannot read, Logback logs nothing at all: not even why a node
 * exits.
 */
public final class LogConfiguration {
    private LogConfiguration() {}

    /** Uses the configuration in the JAR if the operator's has failed, and logs why. */
    public static void fallBack() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Optional<Status> failure = context.getStatusManager().getCopyOfStatusList().stream()
                .filter(status -> status.getLevel() == Status.ERROR)
                .findFirst();
        boolean logs = context.getLoggerList().stream()
                .anyMatch(logger -> logger.iteratorForAppenders().hasNext());
        if (logs || failure.isEmpty()) {
            return;
        }
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        try {
            configurator.doConfigure(LogConfiguration.class.getResource("/logback.xml"));
        } catch (JoranException e) {
            throw new IllegalStateException("the logback.xml in the JAR cannot be read", e);
        }
        context.getLogger("io.trivet.server.LogConfiguration")
                .error(
                        "{} cannot be used, so the log has its default configuration: {}",
                        System.getProperty("logback.configurationFile"),
                        failure.get());
    }
}
