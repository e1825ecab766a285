package io.trivet.server.steps;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.client.TrivetClient;
import io.trivet.server.Host;
import io.trivet.server.Node;
import io.trivet.server.Supervisor;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.failure.Refusal;
import io.trivet.server.service.LogLevels;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/**
 * A node in this process, with a thread that restarts it when it exits, as a service manager does. To exit or be killed, a node loses
 * its home: it can change no file there any more, and the next start gets a copy.
 */
final class Member {
    private static final int MAX_STARTS = 3;

    final String id;
    final String http = "127.0.0.1:" + FreePorts.one();
    final TrivetClient client = TrivetClient.builder("http://" + http)
            .failFast()
            .repeats(false)
            .timeout(Duration.ofSeconds(5))
            .build();

    /** Why it has exited or not started, since it got its files. */
    final List<String> exits = new CopyOnWriteArrayList<>();

    private final String raft = "127.0.0.1:" + FreePorts.one();
    private final Path homes;
    private volatile Path home;
    private int copies;
    private Thread manager;
    private boolean isUp;
    private volatile boolean isStopped;

    Member(String id, Path homes) {
        this.id = id;
        this.homes = homes;
    }

    /** Has its data directory, and what lies beside that. */
    Path home() {
        return home;
    }

    Path data() {
        return home.resolve("data");
    }

    void moveTo(Path files) throws Exception {
        FileSteps.unseen(
                () -> { // so that no step comes between the copy and the move
                    copies++;
                    home = Trees.copy(files, homes.resolve(id + "-" + copies));
                    return null;
                });
    }

    Path config() {
        return homes.resolveSibling(id + ".yaml");
    }

    void configure(String cluster, Member... members) throws IOException {
        String listed = List.of(members).stream()
                .map(member -> "{id: %s, raft: '%s', http: '%s'}".formatted(member.id, member.raft, member.http))
                .collect(Collectors.joining(", "));
        Files.writeString(config(), """
                node_id: %s
                cluster_id: %s
                members: [%s]
                http: {io_threads: 1, worker_threads: 2}
                raft: {election_timeout: 4s, transfer_timeout: 100ms}
                limits: {min_free_disk: 0}
                storage: {row_cache: 1MiB, block_cache: 1MiB, write_buffer: 1MiB}
                """.formatted(id, cluster, listed));
    }

    /** Does nothing if it was started already. */
    void start(String... settings) {
        if (manager == null) {
            isStopped = false;
            manager = new Thread(() -> manage(List.of(settings)), "manager of " + id);
            manager.start();
        }
    }

    /** Whether it has exited too often to be started again. */
    boolean staysDown() {
        return manager != null && !manager.isAlive();
    }

    private void manage(List<String> settings) {
        for (int start = 0; start < MAX_STARTS && beginLife(); start++) {
            Path own = home;
            Node node = null;
            try {
                List<String> all = new ArrayList<>(settings);
                all.add("data_dir=" + data());
                node = Node.start(
                        ConfigLoader.load(config(), all),
                        new Host((message, cause) -> exit(own, message), Supervisor.NONE, LogLevels.FIXED, 1));
                node.awaitStart();
                new CountDownLatch(1).await();
            } catch (Refusal e) {
                exit(own, "code " + e.exitCode().code() + ": " + e.getMessage());
            } catch (Exception | Error e) { // also the interrupt that ends it
                exit(own, "code 1: " + e);
            }
            Thread.interrupted();
            if (node != null) {
                node.close();
            }
        }
    }

    private synchronized boolean beginLife() {
        isUp = !isStopped;
        return isUp;
    }

    private synchronized void exit(Path own, String why) {
        if (isUp && own.equals(home)) {
            System.out.println(id + " exits: " + why);
            exits.add(why);
            endLife(true);
        }
    }

    private synchronized void endLife(boolean isKilled) {
        try {
            if (isKilled) {
                moveTo(home);
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        if (isUp) {
            isUp = false;
            manager.interrupt();
        }
    }

    /** Returns at once; see {@link #awaitEnd}. */
    synchronized void end(boolean isKilled) {
        isStopped = true;
        endLife(isKilled);
    }

    void awaitEnd() throws InterruptedException {
        if (manager != null) {
            manager.join(Cluster.TIMEOUT.toMillis());
            assertFalse(manager.isAlive(), id + " hangs while it stops");
            manager = null;
        }
    }

    /** As {@code kill -9}. */
    void kill() throws InterruptedException {
        end(true);
        awaitEnd();
    }
}
