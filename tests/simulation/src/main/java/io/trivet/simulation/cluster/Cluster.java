package io.trivet.simulation.cluster;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.simulation.engine.EventLoop;
import io.trivet.simulation.engine.Network;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.simulation.raft.RaftMember;
import io.trivet.simulation.raft.SimulatedLog;
import io.trivet.simulation.raft.Snapshot;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Level;
import io.trivet.torture.cluster.Distance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The nodes of a run, and the faults that can be injected into them. */
public final class Cluster {
    /** The first moment of the year 2026. */
    private static final long EPOCH_MILLIS = 1_767_225_600_000L;

    private static final int MAX_LATENCY_NANOS = (int) Duration.ofMillis(1).toNanos();

    /** A process that keeps running while its name resolves to another machine. */
    private record Orphan(Machine machine, SimulatedNode node, CompletableFuture<Void> exit) {}

    private final EventLoop loop;
    private final Network network;
    private final Stores stores;
    private final List<RaftMember> members = new ArrayList<>();
    private final List<Machine> machines = new ArrayList<>();
    private final Map<Integer, SimulatedLog> logs = new HashMap<>();
    private final List<@Nullable SimulatedNode> nodes = new ArrayList<>();
    private final List<CompletableFuture<Void>> exits = new ArrayList<>();
    private final List<Long> successions = new ArrayList<>();
    private final long[] shifts;

    /** The members that use their second store, as an earlier process may still have the first. */
    private final BitSet secondStores = new BitSet();

    private @Nullable Orphan orphan;
    private int starts;
    private int level = Level.NEWEST;

    /** Starts all nodes, with empty stores, and with or without {@code cluster.rejoin}. */
    public Cluster(EventLoop loop, Stores stores, int size, Distance distance, boolean rejoins) {
        this.loop = loop;
        this.network = new Network(loop, distance);
        this.stores = stores;
        this.shifts = new long[size];
        for (int id = 0; id < size; id++) {
            members.add(new RaftMember(loop, network, members, id, size));
            nodes.add(null);
            exits.add(new CompletableFuture<>());
        }
        List<SimulatedDirectory> formed = SimulatedStart.form(members);
        for (int id = 0; id < size; id++) {
            machines.add(new Machine(
                    loop,
                    network,
                    machines,
                    members.get(id),
                    SimulatedStart.config(id, members, rejoins),
                    formed.get(id)));
            start(id);
        }
        members.get(0).campaign();
    }

    public int size() {
        return members.size();
    }

    public Distance distance() {
        return network.distance();
    }

    /** The node that runs as this member. */
    public SimulatedNode running(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    /**
     * The leader, or the one with the highest term if several members believe that they lead; null if there is none.
     */
    public @Nullable Integer leader() {
        return members.stream()
                .filter(RaftMember::isLeader)
                .max((one, other) -> Long.compare(one.term(), other.term()))
                .map(RaftMember::id)
                .orElse(null);
    }

    /** How many voters the last configuration of a running member has. */
    public int voters(int id) {
        return members.get(id).configuration().voters().current().size();
    }

    /** When each leader of the run began to lead. */
    public List<Long> successions() {
        return successions;
    }

    /** Starts a stopped node from the files on its disk. */
    public void start(int id) {
        if (!machines.get(id).isOn()) {
            SimulatedScheduler scheduler = new SimulatedScheduler(loop, "n" + id + "." + starts++);
            machines.get(id).start(scheduler, () -> run(id, scheduler));
        }
    }

    private SimulatedMembers run(int id, SimulatedScheduler scheduler) {
        RaftMember member = members.get(id);
        Store store = stores.empty(secondStores.get(id) ? size() + id : id);
        Snapshot snapshot = member.snapshot();
        if (snapshot != null) {
            store.replaceWith(snapshot.directory());
        }
        SimulatedLog log = new SimulatedLog(
                scheduler,
                network,
                member,
                logs,
                store,
                () -> EPOCH_MILLIS + Duration.ofNanos(loop.now()).toMillis() + shifts[id],
                () -> level,
                () -> successions.add(loop.now()));
        logs.put(id, log);
        nodes.set(id, SimulatedNode.start(scheduler, log, store));
        exits.set(id, new CompletableFuture<>());
        SimulatedMembers guards = new SimulatedMembers(machines.get(id), member, log, store);
        log.start(guards);
        loop.trace("n" + id, "starts");
        return guards;
    }

    /** Kills a node, as SIGKILL or a power failure does. */
    public void crash(int id) {
        if (machines.get(id).isOn()) {
            loop.trace("n" + id, "crashes");
            boolean hasLed = members.get(id).isLeader();
            machines.get(id).crash();
            nodes.set(id, null);
            exits.get(id).complete(null);
            if (hasLed && loop.random().nextInt(4) > 0) { // the others notice by their closed connections
                int next = (id + 1 + loop.random().nextInt(size() - 1)) % size();
                loop.after(50 * latency(), () -> members.get(next).campaign());
            }
        }
    }

    /**
     * Gives a running node's name to a machine with an empty volume, as the forced deletion of a pod does. The process lives on with its own
     * connections and some of its clients, until {@link #killOrphan}. Does nothing while there is such a process.
     */
    public void orphan(int id) {
        SimulatedNode node = nodes.get(id);
        if (node != null && orphan == null) {
            loop.trace("n" + id, "loses its name to an empty node, and runs on");
            orphan = new Orphan(machines.get(id), node, exits.get(id));
            members.set(id, new RaftMember(loop, network, members, id, size()));
            machines.set(id, machines.get(id).replacement(members.get(id)));
            nodes.set(id, null);
            exits.set(id, new CompletableFuture<>());
            logs.remove(id);
            secondStores.flip(id);
            start(id);
        }
    }

    /** The instance of the process that has lost its name; null without one. */
    public @Nullable String orphanedInstance() {
        return orphan == null ? null : orphan.machine().identity().instance();
    }

    public void killOrphan() {
        if (orphan != null) {
            orphan.machine().trace("ends its earlier process");
            orphan.machine().retire();
            orphan.exit().complete(null);
            orphan = null;
        }
    }

    /** A member's machine, for injecting faults into its files. */
    public Machine machine(int id) {
        return machines.get(id);
    }

    /** Pauses a node's process. */
    public void pause(int id, Duration time) {
        SimulatedNode node = nodes.get(id);
        if (node != null) {
            loop.trace("n" + id, "stands still for " + time.toMillis() + " ms");
            node.scheduler().pause(time);
            if (members.get(id).isLeader()) { // for expiry, resuming counts as a change of leader
                loop.after(time.toNanos(), () -> successions.add(loop.now()));
            }
        }
    }

    /** Resumes a paused node early. */
    public void resume(int id) {
        SimulatedNode node = nodes.get(id);
        if (node != null) {
            node.scheduler().resume();
        }
    }

    /** Drops all messages to a node, or from it, or both. */
    public void isolate(int id, boolean dropsInbound, boolean dropsOutbound) {
        loop.trace(
                "n" + id,
                "is cut off"
                        + (dropsInbound && dropsOutbound
                                ? ""
                                : dropsInbound ? ": it receives nothing" : ": it is not heard"));
        for (int other = 0; other < size(); other++) {
            if (dropsInbound) {
                network.cut(other, id);
            }
            if (dropsOutbound) {
                network.cut(id, other);
            }
        }
    }

    /** Drops all messages from one node to another. */
    public void cut(int from, int to) {
        loop.trace("n" + to, "receives nothing from n" + from);
        network.cut(from, to);
    }

    /** Blocks new connections to a node, or from it. Connections in the other direction work. */
    public void block(int id, boolean isInbound) {
        loop.trace("n" + id, isInbound ? "accepts no connection" : "opens no connection");
        for (int other = 0; other < size(); other++) {
            network.block(isInbound ? other : id, isInbound ? id : other);
        }
    }

    /** Makes the name of one node resolve to another node. */
    public void misdirect(int name, int to) {
        loop.trace("n" + name, "has a name that leads to n" + to);
        network.misdirect(name, to);
    }

    /** Drops a percentage of the messages between the nodes. */
    public void lose(int percent) {
        loop.trace("network", "loses " + percent + " % of the messages");
        network.lose(percent);
    }

    /** Heals all network faults. */
    public void reconnect() {
        loop.trace("network", "is whole");
        network.repair();
    }

    /** Heals the network, lifts the limit on the level, mounts all disks and starts all stopped nodes. */
    public void repair() {
        reconnect();
        limitLevel(Level.NEWEST);
        for (int id = 0; id < size(); id++) {
            machine(id).mount();
            start(id);
        }
    }

    /**
     * Skews a node's wall clock from now on, unless the cluster's level is so old that the wall clock decides how long
     * the responses to idempotent writes are kept.
     */
    public void shiftClock(int id, Duration by) {
        if (nodes.stream().anyMatch(node -> node != null && node.store().level() >= Level.CLUSTER_TIME)) {
            loop.trace("n" + id, "has a wall clock that is wrong by " + by);
            shifts[id] = by.toMillis();
        }
    }

    /** Makes a member start an election, as if the leader had handed over to it. */
    public void campaign(int id) {
        loop.trace("n" + id, "asks for votes");
        members.get(id).campaign();
    }

    /** Takes a snapshot on a node, and compacts its log up to there. */
    public void snapshot(int id) {
        SimulatedNode node = nodes.get(id);
        if (node != null && node.store().appliedIndex() > 0) {
            Snapshot snapshot = new Snapshot(
                    stores.snapshot(),
                    node.store().appliedIndex(),
                    node.store().appliedTerm(),
                    members.get(id).configurationAt(node.store().appliedIndex()));
            loop.trace("n" + id, "takes a snapshot at index " + snapshot.index());
            node.store().checkpoint(snapshot.directory());
            members.get(id).compact(snapshot);
        }
    }

    /** Sets the highest level that the members support. */
    public void limitLevel(int highest) {
        level = highest;
    }

    /** Whether every node has applied the same entries. */
    public boolean isInStep() {
        long applied = members.get(0).applied();
        return members.stream().allMatch(member -> member.runs() && member.applied() == applied);
    }

    /**
     * Sends a client's call to a node. Completes when the response has reached the client.
     *
     * @return a future that fails as not applied if the node was down, and with an unknown outcome if it crashed during
     *     the call
     */
    public <T> CompletableFuture<T> call(int id, Function<SimulatedNode, CompletableFuture<T>> call) {
        CompletableFuture<T> response = new CompletableFuture<>();
        loop.after(latency(), () -> {
            Orphan earlier = orphan != null
                            && orphan.machine().member().id() == id
                            && loop.random().nextBoolean()
                    ? orphan
                    : null;
            SimulatedNode node = earlier == null ? nodes.get(id) : earlier.node();
            if (node == null) {
                response.completeExceptionally(FailureException.noLeader("the node does not run"));
                return;
            }
            // Not FailureException.unknown, which a sabotage changes.
            FailureException crashed =
                    new FailureException(new Failure.Unknown("the node has ended before it answered"));
            (earlier == null ? exits.get(id) : earlier.exit())
                    .thenRun(() -> loop.after(latency(), () -> response.completeExceptionally(crashed)));
            node.client()
                    .execute(() -> call.apply(node)
                            .whenComplete((value, failure) -> loop.after(latency(), () -> {
                                if (failure == null) {
                                    response.complete(value);
                                } else {
                                    response.completeExceptionally(failure);
                                }
                            })));
        });
        return response;
    }

    private long latency() {
        return loop.random().nextInt(MAX_LATENCY_NANOS);
    }
}
