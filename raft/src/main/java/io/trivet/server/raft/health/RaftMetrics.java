package io.trivet.server.raft.health;

import io.micrometer.core.instrument.Counter;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.leader.CachedRaftState;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.snapshot.Snapshots;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Membership;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Metrics of the leadership, the log and the members' lag. Thread-safe. */
final class RaftMetrics {
    private static final String LAG = "trivet.raft.lag";
    private static final String MEMBER = "member";

    private final Metrics metrics;
    private final Map<String, Double> lags = new ConcurrentHashMap<>();

    RaftMetrics(Metrics metrics) {
        this.metrics = metrics;
    }

    /** Registers gauges that read the node's state at each scrape. */
    void register(RaftContext context, RaftStorage storage, Snapshots snapshots, Store store) {
        Leadership leadership = context.leadership();
        CachedRaftState raftState = context.raftState();
        metrics.gauge("trivet.raft.term", "The term, as far as this node knows", leadership, Leadership::term);
        for (String name : List.of("trivet.raft.leading", "etcd.server.is.leader")) {
            metrics.gauge(name, "1 when this node leads", leadership, known -> known.isEstablished() ? 1 : 0);
        }
        for (String name : List.of("trivet.raft.leader.known", "etcd.server.has.leader")) {
            metrics.gauge(name, "1 when this node knows a leader", raftState, known -> known.leader() == null ? 0 : 1);
        }
        index(
                "applied",
                "The last log index applied",
                raftState,
                known -> Math.max(known.appliedIndex(), store.appliedIndex()));
        index(
                "committed",
                "The last log index known to be committed",
                raftState,
                known -> Math.max(known.committedIndex(), store.appliedIndex()));
        countLeaders(leadership);
        metrics.gauge(
                "trivet.log.bytes",
                "The files of this node's log",
                DataFiles.log(storage.directory()),
                RaftMetrics::bytes);
        metrics.gauge(
                "trivet.snapshot.index", "The log index of the newest Raft snapshot", snapshots, Snapshots::lastIndex);
        register(storage.space());
    }

    /** Registers an index twice: as a gauge, and under etcd's name, where it is a counter. */
    private void index(
            String name, String description, CachedRaftState status, ToDoubleFunction<CachedRaftState> index) {
        metrics.gauge("trivet.raft." + name + ".index", description, status, index);
        metrics.count("etcd.server.proposals." + name, description, status, index);
    }

    /** A term has one leader at most, so each new term with a leader is a change. */
    private void countLeaders(Leadership leadership) {
        Counter changes = metrics.counter("etcd.server.leader.changes.seen", "Leaders that this node has seen");
        AtomicLong counted = new AtomicLong();
        Runnable count = () -> {
            long term = leadership.term();
            if (counted.getAndAccumulate(term, Math::max) < term) {
                changes.increment();
            }
        };
        leadership.onSuccession(count);
        count.run(); // there may be one already
    }

    private void register(StorageSpace space) {
        metrics.gauge(
                "trivet.disk.free.bytes", "What this node may still use of its disk", space, StorageSpace::freeBytes);
        metrics.gauge(
                "trivet.space.short",
                "1 while this node has no space for more data, and the cluster refuses it",
                space,
                known -> known.shortage().isEmpty() ? 0 : 1);
    }

    /** The size of the files in a directory; NaN when it cannot be determined. */
    private static double bytes(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.mapToLong(file -> file.toFile().length()).sum(); // 0 for a file that was just deleted
        } catch (IOException | UncheckedIOException e) {
            return Double.NaN;
        }
    }

    /** Updates the members' lag, on the leader. */
    void update(ClusterStatus cluster) {
        cluster.members().forEach(view -> {
            boolean responded = view.status().role() != Role.UNREACHABLE;
            if (lags.put(view.member().id(), responded ? view.lag() : Double.NaN) == null) {
                addLag(view.member().id());
            }
        });
    }

    private void addLag(String member) {
        metrics.gauge(
                LAG,
                "Log entries that a member has yet to apply, as reported to the leader; NaN when it did not respond, and elsewhere",
                lags,
                known -> known.getOrDefault(member, Double.NaN),
                MEMBER,
                member);
    }

    /** Removes the series of those that are no longer members. */
    void retain(Membership members) {
        for (String id : List.copyOf(lags.keySet())) {
            if (members.member(id) == null) {
                lags.remove(id);
                metrics.remove(LAG, MEMBER, id);
            }
        }
    }

    /** Resets the members' lag to unknown, as this node does not lead. */
    void reset() {
        lags.replaceAll((member, lag) -> Double.NaN);
    }
}
