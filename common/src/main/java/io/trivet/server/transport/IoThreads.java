package io.trivet.server.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.Xnio;
import org.xnio.XnioExecutor;
import org.xnio.XnioIoThread;
import org.xnio.XnioWorker;
import org.xnio.channels.AcceptingChannel;

/** Threads that wait for sockets and handle their events one after another. Nothing that runs on them may block. */
public final class IoThreads implements AutoCloseable {
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);

    private final XnioWorker worker;
    private final BooleanSupplier isIsolated;

    private IoThreads(XnioWorker worker, BooleanSupplier isIsolated) {
        this.worker = worker;
        this.isIsolated = isIsolated;
    }

    /** Starts further threads of the same node, which are isolated together with these. */
    public IoThreads startSibling(String name, int threads) {
        return start(name, threads, isIsolated);
    }

    /**
     * Starts daemon threads with this name prefix.
     *
     * @param isIsolated while it is true, the connections to other members on these threads close when they are used
     */
    public static IoThreads start(String name, int threads, BooleanSupplier isIsolated) {
        OptionMap options = OptionMap.builder()
                .set(Options.WORKER_NAME, name)
                .set(Options.WORKER_IO_THREADS, threads)
                // for a pipelined request if a worker sent the previous response
                .set(Options.WORKER_TASK_CORE_THREADS, 1)
                .set(Options.WORKER_TASK_MAX_THREADS, 1)
                .set(Options.THREAD_DAEMON, true)
                .getMap();
        try {
            return new IoThreads(Xnio.getInstance().createWorker(options), isIsolated);
        } catch (IOException e) {
            throw new UncheckedIOException("no I/O threads can be had", e);
        }
    }

    /** Fails while a test has partitioned this node from the other members. */
    void requireConnected() throws IOException {
        if (isIsolated.getAsBoolean()) {
            throw new IOException("this node is isolated");
        }
    }

    /** These threads as Undertow and XNIO use them. */
    public XnioWorker worker() {
        return worker;
    }

    /** Each I/O thread as an executor. */
    public List<Executor> each() {
        return IntStream.range(0, worker.getIoThreadCount())
                .<Executor>mapToObj(worker::getIoThread)
                .toList();
    }

    /**
     * Listens at an address. No connection is accepted before {@code resumeAccepts()} is called on the result.
     *
     * @param opened receives each connection, on the connection's own thread
     * @throws IOException when the address is not available
     */
    public AcceptingChannel<StreamConnection> listen(
            InetSocketAddress address, OptionMap options, Consumer<StreamConnection> opened) throws IOException {
        return worker.createStreamConnectionServer(address, listener -> accept(listener, opened), options);
    }

    /** Accepts all pending connections: those left behind would be reported as errors when the threads exit. */
    private static void accept(AcceptingChannel<StreamConnection> listener, Consumer<StreamConnection> opened) {
        try {
            for (StreamConnection next = listener.accept(); next != null; next = listener.accept()) {
                opened.accept(next);
            }
        } catch (IOException e) {
            return; // closed; XNIO logs any other failure
        }
    }

    /** Whether the current thread is an I/O thread, and so must not wait. */
    public static boolean isCurrent() {
        return Thread.currentThread() instanceof XnioIoThread;
    }

    /**
     * Runs a task on a connection's thread after a delay. Does nothing if the thread is shutting down, as it then
     * closes every connection.
     */
    public static XnioExecutor.Key after(XnioIoThread thread, Duration time, Runnable task) {
        try {
            return thread.executeAfter(task, time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            return () -> false;
        }
    }

    /** Runs a task on one of these threads after a delay, unless they are shutting down. */
    public void after(Duration time, Runnable task) {
        after(worker.getIoThread(), time, task);
    }

    /** Closes every connection, and waits briefly for the threads to exit. */
    @Override
    public void close() {
        worker.shutdown();
        try {
            worker.awaitTermination(SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
