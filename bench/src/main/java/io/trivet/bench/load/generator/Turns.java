package io.trivet.bench.load.generator;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Clients that make a few calls at a time, and rest while other systems have their turns. Used by one thread. */
public final class Turns implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 60;

    private final EventLoop loop;
    private final List<Client> clients = new ArrayList<>();
    private Recorder recorder = newRecorder();

    /** Creates clients that have not connected yet. Their reads must be linearizable. */
    public Turns(EventLoop loop, Connector connector, int clients, Ledger ledger) {
        this.loop = loop;
        for (int i = 0; i < clients; i++) {
            this.clients.add(new Client(i, loop, connector.connect(loop, i), ledger, true));
        }
    }

    /**
     * Lets the next clients in rotation do some work, and waits for their last response.
     *
     * @param atOnce how many clients
     * @throws IllegalStateException when a call fails, other than by a conflict
     */
    public void take(Work work, Schedule schedule, int atOnce) {
        Run run = new Run(work, schedule, recorder, atOnce, true);
        List<Client> next = List.copyOf(clients.subList(0, atOnce));
        Collections.rotate(clients, -atOnce);
        loop.execute(() -> run.start(next));
        try {
            run.result().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new IllegalStateException(
                    e.getCause() instanceof RuntimeException failure
                            ? failure.getMessage()
                            : "no response within " + TIMEOUT_SECONDS + " s",
                    e);
        }
    }

    /** Returns the latencies since the last call of this method, in nanoseconds. */
    public Histogram drainLatencies() {
        Histogram latencies = recorder.result(0).latency();
        recorder = newRecorder();
        return latencies;
    }

    private static Recorder newRecorder() {
        return new Recorder(Long.MAX_VALUE, second -> {});
    }

    @Override
    public void close() {
        loop.submit(() -> clients.forEach(Client::close)).syncUninterruptibly();
    }
}
