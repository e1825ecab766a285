package io.trivet.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Records what a logger and its children log while a test runs. */
public final class RecordedLog implements AutoCloseable {
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
            event.prepareForDeferredProcessing(); // otherwise the event would name the thread that reads it
            super.append(event);
        }
    };
    private final Logger logger;

    public RecordedLog(Class<?> type) {
        this(type.getName());
    }

    @SuppressWarnings("LockOnNonEnclosingClassLiteral") // it is the lock that SLF4J takes
    public RecordedLog(String name) {
        // While another thread initializes SLF4J under this lock, loggers are only substitutes.
        synchronized (LoggerFactory.class) {
            logger = (Logger) LoggerFactory.getLogger(name);
        }
        appender.start();
        logger.addAppender(appender);
    }

    public List<ILoggingEvent> events() {
        synchronized (appender) {
            return List.copyOf(appender.list);
        }
    }

    /** The warnings and errors that the calling thread has logged: other tests may use the same logger. */
    public List<String> warningsOfThisThread() {
        return events().stream()
                .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                .filter(event ->
                        event.getThreadName().equals(Thread.currentThread().getName()))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    public void clear() {
        synchronized (appender) {
            appender.list.clear();
        }
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
    }
}
