package io.trivet.server.cli.training;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.SocketFactory;

/**
 * Runs the workloads on a cluster. It alternates between a single client and several concurrent ones, because a node
 * takes other branches when it batches requests.
 */
public final class Load {
    private static final int MAX_ATTEMPTS = 10;
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final int CLIENTS_PER_WORKLOAD = 3;

    /**
     * The concurrent rounds for each round with a single client. A single client mostly waits, so it gets the smaller
     * share of the time.
     */
    private static final int ROUNDS_AT_ONCE = 3;

    private final List<URI> nodes;
    private final SocketFactory tls;
    private final String token;
    private final AtomicInteger passes = new AtomicInteger();

    /**
     * @param tls opens connections with TLS
     * @param token a token that may write all keys
     */
    public Load(List<URI> nodes, SocketFactory tls, String token) {
        this.nodes = nodes;
        this.tls = tls;
        this.token = token;
    }

    /**
     * Runs for about this time, but each workload at least once.
     *
     * @param transfer makes another node the leader; called in each round, while a client is running
     */
    public void run(Duration time, Callable<?> transfer) throws IOException, InterruptedException, ExecutionException {
        long end = System.nanoTime() + time.toNanos();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            do {
                Future<?> transferred = threads.submit(transfer);
                for (Workload workload : workloads()) {
                    pass(workload);
                }
                transferred.get();
                for (int i = 0; i < ROUNDS_AT_ONCE && System.nanoTime() - end < 0; i++) {
                    passAtOnce(threads);
                }
            } while (System.nanoTime() - end < 0);
        } finally {
            threads.shutdownNow();
        }
    }

    private List<Workload> workloads() {
        return List.of(
                new KubernetesWorkload(nodes, tls, token),
                new EtcdWorkload(nodes, token),
                new HttpWorkload(nodes, token));
    }

    private void passAtOnce(ExecutorService threads) throws InterruptedException, ExecutionException {
        List<Callable<Workload>> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS_PER_WORKLOAD; i++) {
            for (Workload workload : workloads()) {
                clients.add(() -> {
                    pass(workload);
                    return workload;
                });
            }
        }
        for (Future<?> client : threads.invokeAll(clients)) {
            client.get();
        }
    }

    /** Runs a pass, and retries it if it fails: on a slow machine there may be an election at any moment. */
    private void pass(Workload workload) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                workload.pass("pass" + passes.incrementAndGet() + "/");
                return;
            } catch (IOException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                Thread.sleep(RETRY_INTERVAL.toMillis());
            }
        }
    }
}
