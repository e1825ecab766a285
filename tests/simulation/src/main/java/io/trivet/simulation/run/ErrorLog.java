package io.trivet.simulation.run;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Keeps what the services log as an error, such as a periodic task that has failed. They log nothing else meanwhile. */
final class ErrorLog extends AppenderBase<ILoggingEvent> {
    private final List<String> errors = new ArrayList<>();

    static ErrorLog open() {
        Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        ErrorLog log = new ErrorLog();
        log.setContext(root.getLoggerContext());
        log.start();
        root.detachAndStopAllAppenders();
        root.addAppender(log);
        root.setLevel(Level.ERROR);
        List.of("com.alipay", "log").forEach(jraft -> ((Logger) LoggerFactory.getLogger(jraft)).setLevel(Level.OFF));
        return log;
    }

    @Override
    protected void append(ILoggingEvent event) {
        IThrowableProxy cause = event.getThrowableProxy();
        errors.add("logged: " + event.getFormattedMessage()
                + (cause == null ? "" : ": " + cause.getClassName() + ": " + cause.getMessage()));
    }

    /** The errors since the last call. */
    List<String> take() {
        List<String> taken = List.copyOf(errors);
        errors.clear();
        return taken;
    }
}
