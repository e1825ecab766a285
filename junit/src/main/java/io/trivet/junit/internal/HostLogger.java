package io.trivet.junit.internal;

import java.util.List;
import java.util.logging.Logger;
import org.slf4j.ILoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/** Passes a node's log to java.util.logging. Its INFO lines are FINE there, so a test that passes prints little. */
public final class HostLogger extends LegacyAbstractLogger {
    private final Logger host;

    private HostLogger(String name) {
        this.name = name;
        this.host = Logger.getLogger(name);
    }

    /** Libraries log values and tokens, so they are silent. JRaft's storage is not, as its errors say why a node stops. */
    public static final class Provider extends NOP_FallbackServiceProvider {
        private static final List<String> LOGGED =
                List.of("io.trivet.", "com.alipay.sofa.jraft.storage.", "com.alipay.sofa.jraft.core.FSMCallerImpl");

        @Override
        public ILoggerFactory getLoggerFactory() {
            return name -> LOGGED.stream().anyMatch(name::startsWith) ? new HostLogger(name) : NOPLogger.NOP_LOGGER;
        }
    }

    private static java.util.logging.Level ofHost(Level level) {
        return switch (level) {
            case ERROR -> java.util.logging.Level.SEVERE;
            case WARN -> java.util.logging.Level.WARNING;
            case INFO -> java.util.logging.Level.FINE;
            case DEBUG, TRACE -> java.util.logging.Level.FINEST;
        };
    }

    private boolean logs(Level level) {
        return (level == Level.ERROR || name.startsWith("io.trivet.")) && host.isLoggable(ofHost(level));
    }

    @Override
    public boolean isTraceEnabled() {
        return logs(Level.TRACE);
    }

    @Override
    public boolean isDebugEnabled() {
        return logs(Level.DEBUG);
    }

    @Override
    public boolean isInfoEnabled() {
        return logs(Level.INFO);
    }

    @Override
    public boolean isWarnEnabled() {
        return logs(Level.WARN);
    }

    @Override
    public boolean isErrorEnabled() {
        return logs(Level.ERROR);
    }

    @Override
    protected String getFullyQualifiedCallerName() {
        return HostLogger.class.getName();
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level, Marker marker, String pattern, Object[] arguments, Throwable cause) {
        host.logp(ofHost(level), name, null, MessageFormatter.basicArrayFormat(pattern, arguments), cause);
    }
}
