package io.trivet.simulation.cluster;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.identity.Greeting;
import io.trivet.server.raft.identity.Identity;
import io.trivet.server.raft.identity.IdentityCheck;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.repair.DonorReport;
import io.trivet.server.raft.repair.Mark;
import io.trivet.server.transport.WrongPeerException;
import io.trivet.simulation.engine.EventLoop;
import io.trivet.simulation.engine.Network;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.simulation.raft.RaftFiles;
import io.trivet.simulation.raft.RaftMember;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Membership;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The disk of one member, and the start of its node. A cluster can repair only so much, so one machine at a time has a fault of its files. */
public final class Machine {
    private final EventLoop loop;
    private final Network network;
    private final List<Machine> all;
    private final RaftMember member;
    private final NodeConfig config;
    private final IdentityCheck identities;
    private DataDirectory directory;

    /** The directory while an empty one stands in its place; otherwise null. */
    private @Nullable DataDirectory unmounted;

    private boolean isDamaged;
    private @Nullable SimulatedStart starting;

    /** Null unless the node runs. */
    private @Nullable SimulatedScheduler process;

    Machine(
            EventLoop loop,
            Network network,
            List<Machine> all,
            RaftMember member,
            NodeConfig config,
            DataDirectory directory) {
        this.loop = loop;
        this.network = network;
        this.all = all;
        this.member = member;
        this.config = config;
        this.directory = directory;
        this.identities = new IdentityCheck(config, () -> this.directory.identity());
    }

    private void trace(String what) {
        loop.trace("n" + member.id(), what);
    }

    boolean isOn() {
        return starting != null || process != null;
    }

    /** @param run the fifth phase, with the member's files loaded; it does not come after a refusal */
    void start(SimulatedScheduler scheduler, Runnable run) {
        SimulatedStart start = new SimulatedStart(
                scheduler, config, directory, other -> ask(config.members().indexOf(other), scheduler), this::trace);
        starting = start;
        CompletableFuture<Void> started = start.run().thenAccept(admitted -> {
            starting = null;
            directory = admitted;
            isDamaged = false;
            unmounted = null;
            process = scheduler;
            member.load(admitted.raft());
            run.run();
        });
        started.exceptionally(failure -> {
            if (Threads.unwrap(failure) instanceof Refusal refusal) {
                trace("refuses to start: " + refusal.reason());
                crash();
            } else { // a future would keep it from the run
                loop.after(0, () -> {
                    throw new IllegalStateException("a start has failed", failure);
                });
            }
            return null;
        });
    }

    private CompletableFuture<SimulatedStart.Report> ask(int name, SimulatedScheduler asking) {
        CompletableFuture<SimulatedStart.Report> response = new CompletableFuture<>();
        Greeting greeting = identities.greeting(config.members().get(name).raft());
        int other = network.resolve(name);
        network.deliver(member.id(), other, () -> {
            SimulatedScheduler asked = all.get(other).process;
            if (asked != null) {
                asked.after(0, () -> {
                    Identity found = all.get(other).identities.own();
                    SimulatedStart.Report report = all.get(other).report();
                    network.deliver(
                            other,
                            member.id(),
                            () -> asking.after(0, () -> {
                                try {
                                    identities.verify(greeting, found);
                                    response.complete(report);
                                } catch (WrongPeerException e) {
                                    trace(String.valueOf(e.getMessage()));
                                    response.completeExceptionally(e);
                                }
                            }));
                });
            }
        });
        return response;
    }

    private SimulatedStart.Report report() {
        RaftFiles files = member.files();
        Membership members = new Membership(
                1, Objects.requireNonNull(directory.identity().formation()).members(), List.of());
        List<Address> voters =
                config.members().stream().map(NodeConfig.Member::raft).toList();
        return new SimulatedStart.Report(
                new Introduction(directory.identity(), members, Level.OLDEST, member.leader() != null, 0),
                new DonorReport(
                        config.nodeId(),
                        DonorReport.State.SOUND,
                        member.term(),
                        files.last(),
                        files.applied(),
                        member.applied(),
                        voters,
                        Mark.NONE),
                files);
    }

    void crash() {
        if (starting != null) {
            directory = starting.end();
        } else if (process != null) {
            member.crash();
            directory = directory.with(member.files());
        }
        starting = null;
        process = null;
    }

    private boolean mayFail() {
        return !isOn() && all.stream().noneMatch(machine -> machine.isDamaged || machine.unmounted != null);
    }

    /** Has a file of a node that does not run get lost or corrupt, unless a node has yet to recover from that. */
    public void damage(RaftFiles.Fault fault) {
        if (mayFail()) {
            trace("has a fault of its files: " + fault);
            isDamaged = true;
            directory = directory.with(directory.raft().after(fault));
        }
    }

    /** The same for its whole directory, until it is {@linkplain #mount mounted} again. */
    public void unmount() {
        if (mayFail()) {
            trace("has an empty directory in place of its own");
            unmounted = directory;
            directory = DataDirectory.empty(member.id(), "instance without a disk");
        }
    }

    /** Ends the node that has started without its disk. */
    public void mount() {
        DataDirectory own = unmounted;
        if (own != null) {
            trace("has its directory again");
            crash();
            directory = own;
            unmounted = null;
        }
    }
}
