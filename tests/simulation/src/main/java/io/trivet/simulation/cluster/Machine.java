package io.trivet.simulation.cluster;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.identity.Greeting;
import io.trivet.server.raft.identity.Identity;
import io.trivet.server.raft.identity.IdentityCheck;
import io.trivet.server.raft.peer.Newcomer;
import io.trivet.server.raft.repair.AcknowledgedPosition;
import io.trivet.server.raft.repair.DonorReport;
import io.trivet.server.transport.WrongPeerException;
import io.trivet.simulation.engine.EventLoop;
import io.trivet.simulation.engine.Network;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.simulation.raft.RaftFiles;
import io.trivet.simulation.raft.RaftMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The disk of one member, and the start of its node. A cluster's ability to repair itself is limited, so only one
 * machine at a time has a fault in its files.
 */
public final class Machine {
    private final EventLoop loop;
    private final Network network;
    private final List<Machine> all;
    private final RaftMember member;
    private final NodeConfig config;
    private final IdentityCheck identities;
    private SimulatedDirectory directory;

    /** The directories that it has lost, and that may return. */
    private List<SimulatedDirectory> lost = new ArrayList<>();

    private int instances;
    private @Nullable SimulatedMembers members;

    /** The node's own directory while an empty one replaces it; otherwise null. */
    private @Nullable SimulatedDirectory unmounted;

    private boolean isCorrupt;
    private @Nullable SimulatedStart starting;

    /** Null unless the node starts or runs. */
    private @Nullable SimulatedScheduler process;

    Machine(
            EventLoop loop,
            Network network,
            List<Machine> all,
            RaftMember member,
            NodeConfig config,
            SimulatedDirectory directory) {
        this.loop = loop;
        this.network = network;
        this.all = all;
        this.member = member;
        this.config = config;
        this.directory = directory;
        this.identities = new IdentityCheck(config, this::identity);
    }

    public NodeConfig config() {
        return config;
    }

    RaftMember member() {
        return member;
    }

    public NodeIdentity identity() {
        return (starting == null ? directory : starting.directory()).identity();
    }

    Identity greets() {
        return identities.own();
    }

    /** Null unless the node runs. */
    public @Nullable SimulatedMembers members() {
        return members;
    }

    Machine at(Address address) {
        return address.equals(member.address()) ? this : all.get(address.port() - 1);
    }

    boolean reaches(Machine other) {
        return other.member.id() == member.id() || network.connects(member.id(), other.member.id());
    }

    /** Whether its node follows a leader that it cannot connect to. */
    boolean isCutOff() {
        RaftMember leader = member.leader();
        return leader != null
                && leader != member
                && !(network.opens(member.id(), leader.id()) && at(leader.address()).member == leader);
    }

    /** A machine with an empty volume that takes this one's name. The volumes that were lost there may return to it. */
    Machine replacement(RaftMember fresh) {
        Machine next = new Machine(loop, network, all, fresh, config, emptyDirectory());
        next.lost = lost;
        next.instances = instances;
        return next;
    }

    /** Kills the node of a machine that was replaced, and leaves its volume to the replacement. */
    void retire() {
        crash();
        lost.add(directory);
    }

    void trace(String what) {
        loop.trace("n" + member.id(), what);
    }

    /** Fails the run. The exception is thrown on the loop, because a future would swallow it. */
    void fail(String violation) {
        loop.after(0, () -> {
            throw new IllegalStateException(violation);
        });
    }

    public boolean isOn() {
        return process != null;
    }

    /**
     * @param run the fifth phase of the start, called once the member's files are loaded; not called after a refusal
     */
    void start(SimulatedScheduler scheduler, Supplier<SimulatedMembers> run) {
        process = scheduler;
        SimulatedStart start = new SimulatedStart(scheduler, this, directory);
        starting = start;
        CompletableFuture<Void> started = start.run().thenAccept(admitted -> {
            if (directory.identity().incarnation() == null) {
                requireNoVote(admitted.identity());
            }
            starting = null;
            directory = admitted;
            isCorrupt = false;
            unmounted = null;
            member.load(admitted.raft());
            members = run.get();
        });
        started.exceptionally(failure -> {
            if (Threads.unwrap(failure) instanceof Refusal refusal) {
                trace("refuses to start: " + refusal.reason());
                crash();
            } else { // thrown on the loop, because a future would swallow it
                loop.after(0, () -> {
                    throw new IllegalStateException("a start has failed: " + Threads.unwrap(failure), failure);
                });
            }
            return null;
        });
    }

    /** A newcomer must take no part in Raft before the earlier instance at its address has lost its vote. */
    private void requireNoVote(NodeIdentity newcomer) {
        trace("joins as " + newcomer.instance());
        for (Machine other : all) {
            if (other.members != null
                    && other.members.current().members().stream()
                            .anyMatch(listed -> listed.instance().equals(newcomer.instance()))
                    && other.member.configurationAt(other.member.applied()).votes(member.address())) {
                throw new IllegalStateException("a newcomer is admitted while its address has a vote");
            }
        }
    }

    /**
     * Sends a request to the node that an address resolves to. Never completes if a message is lost.
     *
     * @param question runs on that node; if it returns null, there is no response
     */
    <T> CompletableFuture<T> ask(Address name, Function<Machine, @Nullable T> question) {
        CompletableFuture<T> response = new CompletableFuture<>();
        SimulatedScheduler asking = Objects.requireNonNull(process);
        Greeting greeting = identities.greeting(name);
        Machine other = all.get(network.resolve(name.port() - 1));
        Runnable respond = () -> {
            Identity found = other.greets();
            T result = other.identities.accepts(greeting) ? question.apply(other) : null;
            network.deliver(
                    other.member.id(),
                    member.id(),
                    () -> asking.after(0, () -> {
                        try {
                            identities.verify(greeting, found);
                            if (result != null) {
                                response.complete(result);
                            }
                        } catch (WrongPeerException e) {
                            trace(String.valueOf(e.getMessage()));
                            response.completeExceptionally(e);
                        }
                    }));
        };
        network.deliver(member.id(), other.member.id(), () -> {
            if (other.process != null && !network.isBlocked(member.id(), other.member.id())) {
                other.process.after(0, respond);
            }
        });
        return response;
    }

    /** This node's report to one that starts. Null unless the node runs, as with {@link #accept}. */
    SimulatedStart.@Nullable Report report() {
        if (members == null) {
            return null;
        }
        RaftFiles files = member.files();
        return new SimulatedStart.Report(
                members.introduction(),
                new DonorReport(
                        config.nodeId(),
                        DonorReport.State.SOUND,
                        member.term(),
                        files.last(),
                        files.applied(),
                        member.applied(),
                        member.configuration().voters().all(),
                        AcknowledgedPosition.NONE),
                files);
    }

    @Nullable CompletableFuture<Void> accept(Newcomer newcomer) {
        return members == null || process == null
                ? null
                : members.rejoins().accept(newcomer, Deadline.after(Duration.ofSeconds(2), process));
    }

    void crash() {
        if (starting != null) {
            directory = starting.kill();
        } else if (process != null) {
            member.crash();
            directory = directory.with(member.files());
        }
        starting = null;
        process = null;
        members = null;
    }

    SimulatedDirectory emptyDirectory() {
        return SimulatedDirectory.empty(member.id(), "instance " + member.id() + "." + ++instances);
    }

    /** Gives a stopped node an empty volume. */
    public void loseVolume() {
        swap(emptyDirectory());
    }

    /** The instances of the volumes that it has lost, the oldest first. */
    public List<String> lostVolumes() {
        return lost.stream().map(volume -> volume.identity().instance()).toList();
    }

    /** Replaces the machine's volume with one that it has lost. */
    public void returnVolume(String instance) {
        swap(lost.remove(lostVolumes().indexOf(instance)));
    }

    private void swap(SimulatedDirectory other) {
        trace("has the volume of " + other.identity().instance());
        lost.add(directory);
        directory = other;
    }

    private boolean mayFail() {
        return !isOn() && all.stream().noneMatch(machine -> machine.isCorrupt || machine.unmounted != null);
    }

    /** Deletes or corrupts a file of a stopped node, unless any node has yet to recover from a fault of its disk. */
    public void injectFault(RaftFiles.Fault fault) {
        if (mayFail()) {
            trace("has a fault of its files: " + fault);
            isCorrupt = true;
            directory = directory.with(directory.raft().after(fault));
        }
    }

    /**
     * Replaces a stopped node's directory with an empty one until it is {@linkplain #mount mounted} again. Does nothing
     * while any node has yet to recover from a fault of its disk.
     */
    public void unmount() {
        if (mayFail()) {
            trace("has an empty directory in place of its own");
            unmounted = directory;
            directory = SimulatedDirectory.empty(member.id(), "instance without a disk");
        }
    }

    /** Kills a node that has started without its disk, and gives it its directory back. */
    public void mount() {
        SimulatedDirectory own = unmounted;
        if (own != null) {
            trace("has its directory again");
            crash();
            directory = own;
            unmounted = null;
        }
    }
}
