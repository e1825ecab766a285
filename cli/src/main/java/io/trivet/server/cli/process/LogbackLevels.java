package io.trivet.server.cli.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.service.LogLevels;
import io.trivet.server.service.LogLevels.LoggerLevel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Changes Logback's log levels in this process. */
public final class LogbackLevels implements LogLevels {

    /**
     * The packages whose levels can be changed. Other libraries, such as Undertow, log request headers and bodies at
     * their most verbose levels.
     */
    private static final List<String> PARENTS = List.of(TRIVET, "com.alipay");

    /**
     * Loggers that are always off. When a request between members fails, they would log all of it, including the values
     * in it.
     */
    private static final List<String> SILENT = List.of(
            "com.alipay.sofa.jraft.rpc.RpcRequestProcessor",
            "com.alipay.sofa.jraft.rpc.impl.AbstractClientService",
            "com.alipay.sofa.jraft.rpc.impl.core.DefaultRaftClientService");

    private static final List<Level> LEVELS =
            List.of(Level.OFF, Level.ERROR, Level.WARN, Level.INFO, Level.DEBUG, Level.TRACE);

    private static final org.slf4j.Logger LOG = LoggerFactory.getLogger(LogLevels.class);

    private final Scheduler scheduler;
    private final Executor thread;
    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Map<Logger, Change> changes = new HashMap<>();

    /** @param own the configured level; null for a logger that inherits its level */
    private record Change(@Nullable Level own, long end, Scheduler.Timeout timeout) {}

    public LogbackLevels(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.thread = scheduler.pool("trivet-log-levels", 1);
        SILENT.forEach(name -> context.getLogger(name).setLevel(Level.OFF));
    }

    @Override
    public synchronized List<LoggerLevel> all() {
        return context.getLoggerList().stream()
                .filter(logger -> logger.getLevel() != null && isChangeable(logger.getName()))
                .map(this::level)
                .toList();
    }

    private LoggerLevel level(Logger logger) {
        String level = logger.getEffectiveLevel().toString();
        Change change = changes.get(logger);
        return change == null
                ? new LoggerLevel(logger.getName(), level, null, null)
                : new LoggerLevel(
                        logger.getName(),
                        level,
                        levelAfter(logger, change).toString(),
                        Duration.ofNanos(Math.max(0, change.end() - scheduler.nanoTime())));
    }

    /**
     * The level that a logger will have after a change expires: its own, or that of the nearest parent, which may be
     * changed too.
     */
    private Level levelAfter(Logger logger, Change expiring) {
        Level level = expiring.own();
        String name = logger.getName();
        while (level == null) {
            int dot = name.lastIndexOf('.');
            name = dot < 0 ? Logger.ROOT_LOGGER_NAME : name.substring(0, dot);
            Logger parent = context.getLogger(name);
            Change change = changes.get(parent);
            level = change == null || change.end() - expiring.end() > 0 ? parent.getLevel() : change.own();
        }
        return level;
    }

    /** The configured level of a logger; null if it inherits its level. */
    private @Nullable Level own(Logger logger) {
        Change change = changes.get(logger);
        return change == null ? logger.getLevel() : change.own();
    }

    @Override
    public synchronized void change(String name, String level, Duration ttl) {
        Logger logger = find(name);
        Level wanted = LEVELS.stream()
                .filter(known -> known.toString().equalsIgnoreCase(level))
                .findFirst()
                .orElseThrow(() -> invalid("a log level is one of " + LEVELS + ", or configured"));
        long end = scheduler.nanoTime() + ttl.toNanos();
        // Logging may block, and the timer thread must not.
        Scheduler.Timeout timeout = scheduler.at(end, () -> thread.execute(() -> expire(logger, end)));
        Change before = changes.put(logger, new Change(own(logger), end, timeout));
        if (before != null) {
            before.timeout().cancel();
        }
        LOG.info("the log level of {} is {} for {} s", logger.getName(), wanted, ttl.toSeconds());
        logger.setLevel(wanted);
    }

    @Override
    public synchronized void restore(String name) {
        end(find(name));
    }

    @Override
    public synchronized void restoreAll() {
        List.copyOf(changes.keySet()).forEach(this::end);
    }

    /** Reverts a change, unless a later one has replaced it. */
    private synchronized void expire(Logger logger, long end) {
        Change change = changes.get(logger);
        if (change != null && change.end() == end) {
            end(logger);
        }
    }

    private void end(Logger logger) {
        Change change = changes.remove(logger);
        if (change != null) {
            change.timeout().cancel();
            logger.setLevel(change.own());
            LOG.info("the log level of {} is {} again", logger.getName(), logger.getEffectiveLevel());
        }
    }

    private Logger find(String name) {
        List<Logger> found = context.getLoggerList().stream()
                .filter(logger -> isChangeable(logger.getName()))
                .filter(logger ->
                        logger.getName().equals(name) || logger.getName().endsWith("." + name))
                .toList();
        if (found.size() == 1) {
            return found.get(0);
        }
        throw invalid(
                found.isEmpty()
                        ? "there is no such logger; take the name in a log line, " + String.join(", ", PARENTS)
                                + ", or a package in one of them"
                        : "several loggers have this name: "
                                + found.stream().map(Logger::getName).toList());
    }

    private static boolean isChangeable(String name) {
        return !SILENT.contains(name)
                && PARENTS.stream().anyMatch(parent -> name.equals(parent) || name.startsWith(parent + "."));
    }

    private static FailureException invalid(String detail) {
        return new FailureException(new Failure.Invalid("invalid_parameter", detail));
    }
}
