package io.trivet.junit.internal;

import java.util.List;
import org.slf4j.ILoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/** Passes a node's log to {@link System.Logger}. Its INFO lines are DEBUG there, so a test that passes prints little. */
public final class HostLogger extends LegacyAbstractLogger {
    private final System.Logger host;

    private HostLogger(String name) {
        this.name = name;
        this.host = System.getLogger(name);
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

    private static System.Logger.Level ofHost(Level level) {
        return switch (level) {
            case ERROR -> System.Logger.Level.ERROR;
            case WARN -> System.Logger.Level.WARNING;
            case INFO -> System.Logger.Level.DEBUG;
            case DEBUG, TRACE -> System.Logger.Level.TRACE;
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
        host.log(ofHost(level), MessageFormatter.basicArrayFormat(pattern, arguments), cause);
    }
}
