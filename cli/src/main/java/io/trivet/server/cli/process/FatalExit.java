package io.trivet.server.cli.process;

import io.trivet.server.Node;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.statemachine.command.NewerFormatException;
import io.trivet.statemachine.command.StoreException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Terminates a node's process. Whatever the cause, the exit code is logged.
 *
 * <p>When the storage or the log fails, this logs the cause, gives pending requests a moment to get their responses,
 * and halts without a graceful shutdown: what has failed must not be written to again.
 */
public final class FatalExit implements FatalErrorHandler {
    private static final Logger LOG = LoggerFactory.getLogger("io.trivet.server.FatalExit");
    private static final Duration RESPONSE_GRACE = Duration.ofMillis(500);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);
    private static final int OUT_OF_MEMORY = 3;

    private final AtomicBoolean isExiting = new AtomicBoolean();

    /** The exit code, 0 until it is decided within this process. */
    private volatile int exitCode;

    private final Runnable drainLog;
    private final Consumer<String> exits;

    /**
     * @param drainLog waits until the last log lines are written
     * @param exits receives the reason for the exit, possibly several times; the first is the cause
     */
    public FatalExit(Runnable drainLog, Consumer<String> exits) {
        this.exits = exits;
        this.drainLog = drainLog;
    }

    @Override
    public void halt(String message, @Nullable Throwable cause) {
        if (!isExiting.compareAndSet(false, true)) {
            return;
        }
        int code = code(cause).code();
        say(code, message, cause instanceof StoreException || cause instanceof Refusal ? null : cause);
        new TimerThread("trivet-end").after(RESPONSE_GRACE.toNanos(), () -> halt(code));
    }

    /**
     * The exit code for a storage failure. A node that is too old for its data, too new for a member, or has diverged,
     * must not be restarted: see docs/exit-codes.md.
     */
    static ExitCode code(@Nullable Throwable storageFailure) {
        boolean needsOperator = storageFailure instanceof Refusal refusal
                && (refusal.reason() == Refusal.Reason.DIVERGED || refusal.reason() == Refusal.Reason.OLD_MEMBER);
        return needsOperator || storageFailure instanceof NewerFormatException
                ? ExitCode.DATA_DIRECTORY
                : ExitCode.STORAGE;
    }

    @Override
    public void removed(String message) {
        if (!isExiting.compareAndSet(false, true)) {
            return;
        }
        LOG.warn("{}", message);
        exits.accept(message);
        exitCode = ExitCode.REMOVED.code();
        new Thread(() -> System.exit(ExitCode.REMOVED.code()), "trivet-end").start();
    }

    /**
     * Logs why the node does not start.
     *
     * @return the exit code
     */
    public int notStarted(Throwable cause) {
        if (cause instanceof Refusal e) {
            exitCode = e.exitCode().code();
            say(exitCode, String.valueOf(e.getMessage()), null);
        } else {
            exitCode = cause instanceof OutOfMemoryError ? OUT_OF_MEMORY : ExitCode.INTERNAL.code();
            say(exitCode, cause.toString(), cause);
        }
        drainLog.run();
        return exitCode;
    }

    /**
     * Handles an uncaught exception of a thread. An {@code OutOfMemoryError} also halts the process, as the JVM itself
     * would.
     */
    public void uncaught(Thread thread, Throwable cause) {
        if (cause instanceof OutOfMemoryError) {
            say(OUT_OF_MEMORY, cause.toString(), null);
            halt(OUT_OF_MEMORY);
        }
        LOG.error("the thread {} has failed", thread.getName(), cause);
    }

    /**
     * Shuts down gracefully, within ten seconds. Called by the JVM's shutdown hook.
     *
     * @param node null when it has not started yet
     */
    public void stop(@Nullable Node node) {
        if (node == null && exitCode != 0) {
            return; // it did not start, and has logged why
        }
        int code = exitCode == 0 ? signal() : exitCode;
        ShutdownWatchdog.after(SHUTDOWN_TIMEOUT, code, this::halt);
        if (node != null) {
            node.close();
        }
        LOG.info("the node ends with exit code {}", code);
        exits.accept("stopped");
        drainLog.run();
    }

    /**
     * The exit code for the signal that is terminating this process: 128 plus the signal's number. The JVM names a
     * thread after the signal.
     */
    private static int signal() {
        Set<String> threads = Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .collect(Collectors.toSet());
        if (threads.contains("SIGINT handler")) {
            return 130;
        }
        return threads.contains("SIGHUP handler") ? 129 : 143;
    }

    private void say(int code, String message, @Nullable Throwable cause) {
        LOG.error("the node ends with exit code {}: {}", code, message, cause);
        exits.accept(message);
    }

    private void halt(int code) {
        drainLog.run();
        Runtime.getRuntime().halt(code);
    }
}
