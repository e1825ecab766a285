package io.trivet.junit.internal;

import io.trivet.junit.TrivetCluster;
import io.trivet.junit.TrivetLink;
import io.trivet.junit.TrivetNode;
import io.trivet.server.Host;
import io.trivet.server.Node;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.server.embed.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An {@link EmbeddedCluster} in a temporary directory, with settings for tests. Its lock orders starts and stops. */
public final class TemporaryCluster implements TrivetCluster {
    /** Small settings, as the nodes share memory, files and a disk with their host. */
    private static final List<String> SMALL = List.of(
            "storage.block_cache=8MiB",
            "storage.row_cache=1MiB",
            "storage.value_cache=1MiB",
            "storage.write_buffer=8MiB",
            "http.io_threads=1",
            "http.worker_threads=4",
            "http.max_connections=2000",
            "limits.min_free_disk=16MiB");

    static {
        ProtobufWarnings.silenceForJRaft();
    }

    private final List<String> ids;
    private final List<Member> members;
    private final List<String> settings = new CopyOnWriteArrayList<>(SMALL);
    private final Ports ports = new Ports();
    private final Set<TrivetLink> links = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Open open;
    private boolean wasClosed;

    private record Open(Path directory, EmbeddedCluster cluster) {}

    public TemporaryCluster(int count) {
        ids = IntStream.rangeClosed(1, count).mapToObj(i -> "node" + i).toList();
        members = ids.stream().map(Member::new).toList();
    }

    @Override
    public TrivetCluster set(String key, Object value) {
        settings.add(setting(key, value));
        return this;
    }

    private static String setting(String key, Object value) {
        if (key.matches("node_id|data_dir|members.*|(http|raft)\\.listen")) {
            throw new IllegalArgumentException(
                    key + " cannot be set: the cluster chooses IDs, directories and addresses");
        }
        String setting = key + "="
                + (value instanceof Duration time ? time.toMillis() + "ms" : Objects.requireNonNull(value, key));
        try {
            ConfigLoader.check(setting);
            return setting;
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public synchronized TrivetCluster start() {
        if (open != null) {
            members.forEach(Member::launch);
            awaitReadyWithQuorum();
            return this;
        }
        Path directory = DataDirectories.create();
        Host host = Host.sharing(ids.size() + 1);
        open = new Open(directory, new EmbeddedCluster("test", directory::resolve, ports, host));
        try {
            members.forEach(Member::launch);
            cluster().awaitSettled();
            return this;
        } catch (RuntimeException | Error e) { // the caller has nothing to close
            close();
            NativeLibrary.checkNoexec(e);
            throw e;
        }
    }

    private synchronized EmbeddedCluster cluster() {
        if (open == null && !wasClosed) {
            start();
        }
        if (open == null) {
            throw new IllegalStateException("the cluster is closed");
        }

        return open.cluster();
    }

    @Override
    public List<TrivetNode> nodes() {
        cluster();
        return List.copyOf(members);
    }

    @Override
    public TrivetNode leader() {
        List<Member> leaders = new ArrayList<>();
        cluster().await("a leader", () -> {
            leaders.clear();
            members.stream().filter(Member::leads).forEach(leaders::add);
            return leaders.size() == 1;
        });
        return leaders.get(0);
    }

    @Override
    public void awaitReady() {
        cluster().awaitReady();
    }

    private void awaitReadyWithQuorum() {
        if (members.stream().filter(Member::isConnected).count() > ids.size() / 2) {
            awaitReady();
        }
    }

    @Override
    public synchronized TrivetLink link() {
        TrivetLink link = new ProxyLink(endpoints(), links::remove);
        links.add(link);
        return link;
    }

    @Override
    public synchronized void heal() {
        links.forEach(TrivetLink::heal);
        if (members.stream().anyMatch(Member::isIsolated)) {
            ids.forEach(cluster()::heal);
            awaitReadyWithQuorum();
        }
    }

    @Override
    public synchronized void close() {
        Open closing = open;
        open = null;
        wasClosed = true;
        links.forEach(TrivetLink::close);
        if (closing != null) {
            members.forEach(member -> member.own.clear());
            try (ports) {
                closing.cluster().close();
                DataDirectories.delete(closing.directory());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final class Member implements TrivetNode {
        private final String id;
        private final List<String> own = new CopyOnWriteArrayList<>();
        private volatile @Nullable Node latest;

        Member(String id) {
            this.id = id;
        }

        /** Callers get a member only after its first start. */
        private Node node() {
            return Objects.requireNonNull(latest);
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        public String endpoint() {
            return node().endpoint().toString();
        }

        @Override
        public Path dataDirectory() {
            return node().config().dataDir();
        }

        @Override
        public Path configFile() {
            return cluster().configFile(id);
        }

        @Override
        public TrivetNode set(String key, Object value) {
            own.add(setting(key, value));
            return this;
        }

        @Override
        public boolean isRunning() {
            return latest != null
                    && node().failure().isEmpty()
                    && !node().stopped().isDone();
        }

        boolean isConnected() {
            return isRunning() && !isIsolated();
        }

        boolean leads() {
            return !isIsolated() && node().isLeader() && node().readiness().ok();
        }

        void launch() {
            if (!isRunning()) {
                List<String> all =
                        Stream.concat(settings.stream(), own.stream()).toList();
                latest = cluster().start(cluster().configure(id, ids, all));
            }
        }

        @Override
        public void start() {
            synchronized (TemporaryCluster.this) {
                launch();
                CompletableFuture<Void> started = node().started();
                cluster().await(id + " to start", started::isDone);
                node().failure().ifPresent(failure -> {
                    stop();
                    throw new IllegalStateException(id + " has stopped: " + failure.getMessage(), failure);
                });
                awaitReadyWithQuorum();
            }
        }

        @Override
        public void stop() {
            synchronized (TemporaryCluster.this) {
                if (open != null) {
                    open.cluster().stop(id);
                }
            }
        }

        @Override
        public void kill() {
            synchronized (TemporaryCluster.this) {
                if (open != null) {
                    open.cluster().kill(id);
                }
            }
        }

        @Override
        public void isolate() {
            if (ids.size() == 1) {
                throw new IllegalStateException(id + " has no other members; use link().cut() to disconnect a client");
            }
            synchronized (TemporaryCluster.this) {
                cluster().isolate(id);
            }
        }

        @Override
        public boolean isIsolated() {
            Open current = open;
            return current != null && current.cluster().isIsolated(id);
        }

        @Override
        public void heal() {
            synchronized (TemporaryCluster.this) {
                if (isIsolated()) {
                    cluster().heal(id);
                    awaitReadyWithQuorum();
                }
            }
        }

        @Override
        public String toString() {
            return id;
        }
    }
}
