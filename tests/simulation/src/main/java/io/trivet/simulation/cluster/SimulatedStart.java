package io.trivet.simulation.cluster;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.IdentityRules;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.FailureException;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.join.ClusterJoin;
import io.trivet.server.raft.join.FormingOrder.Holder;
import io.trivet.server.raft.join.JoinRules;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.Newcomer;
import io.trivet.server.raft.peer.Responses;
import io.trivet.server.raft.rejoin.RemovedDirectory;
import io.trivet.server.raft.repair.DonorReport;
import io.trivet.server.raft.repair.HardState;
import io.trivet.server.raft.repair.Inspection;
import io.trivet.server.raft.repair.NotYetException;
import io.trivet.server.raft.repair.RepairPlan;
import io.trivet.server.raft.repair.RepairRules;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.simulation.engine.SimulatedScheduler;
import io.trivet.simulation.raft.RaftFiles;
import io.trivet.simulation.raft.RaftMember;
import io.trivet.statemachine.command.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * One start of a node. It has the phases of a real start and calls the same decision functions, with input from the
 * simulated disk and members. Acknowledged positions and takeovers are left out. The third phase has nothing to decide,
 * because a simulated store always begins as its snapshot.
 */
final class SimulatedStart {
    private static final Path ROOT = Path.of("data");
    private static final Duration TIMEOUT = Duration.ofMillis(200);
    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();
    private static final NodeConfig DEFAULTS = settings();

    /** Only rejoins read this election timeout. It is far shorter than Raft's, as safety must not depend on the wait. */
    private static final NodeConfig REJOINING =
            settings("cluster.rejoin=true", "cluster.max_rejoins_per_day=1000", "raft.election_timeout=100ms");

    /** What a running member reports to a node that starts. */
    record Report(Introduction introduction, DonorReport donor, RaftFiles files) {}

    private final SimulatedScheduler scheduler;
    private final NodeConfig config;
    private final Machine machine;
    private SimulatedDirectory directory;

    SimulatedStart(SimulatedScheduler scheduler, Machine machine, SimulatedDirectory directory) {
        this.scheduler = scheduler;
        this.config = machine.config();
        this.machine = machine;
        this.directory = directory;
    }

    private static NodeConfig settings(String... overrides) {
        try {
            return ConfigLoader.load(null, List.of(overrides));
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    static NodeConfig config(int id, List<RaftMember> all, boolean rejoins) {
        NodeConfig base = rejoins ? REJOINING : DEFAULTS;
        List<NodeConfig.Member> listed = all.stream()
                .map(member -> new NodeConfig.Member("n" + member.id(), member.address(), member.address()))
                .toList();
        return new NodeConfig(
                "n" + id,
                ROOT,
                "simulation",
                false,
                listed,
                base.observers(),
                base.cluster(),
                base.http(),
                base.raft(),
                base.auth(),
                base.limits(),
                base.retention(),
                base.storage(),
                null);
    }

    /**
     * Forms a cluster of new nodes. They exchange their introductions instantly, so that a run has a leader before its
     * first step.
     */
    static List<SimulatedDirectory> form(List<RaftMember> all) {
        List<SimulatedDirectory> formed = new ArrayList<>();
        all.forEach(member -> formed.add(SimulatedDirectory.empty(member.id(), "instance " + member.id())));
        for (int id = 0; id < all.size(); id++) {
            NodeConfig config = config(id, all, false);
            Map<NodeConfig.Member, Introduction> others = new LinkedHashMap<>();
            for (int other = 0; other < all.size(); other++) {
                others.put(
                        config.members().get(other),
                        ClusterJoin.newcomer(config, formed.get(other).identity(), Holder.NONE));
            }
            others.remove(config.self());
            NodeIdentity self = formed.get(id).identity();
            JoinRules.Step step =
                    new JoinRules(config, self, ROOT).next(new Responses<>(others, Map.of()), Holder.NONE, "formation");
            formed.set(id, new SimulatedDirectory(Objects.requireNonNull(step.admitted()), RaftFiles.EMPTY));
        }
        return formed;
    }

    /** Completes with the directory from which the node may run, at once if it need ask no member. Fails with a {@link Refusal}. */
    CompletableFuture<SimulatedDirectory> run() {
        return CompletableFuture.completedFuture(null)
                .thenCompose(begun -> renewIfRemoved())
                .thenApply(renewed -> local())
                .thenCompose(this::repair)
                .thenCompose(repaired -> admit())
                .thenApply(admitted -> directory);
    }

    /** Kills the process, and returns the directory that it leaves behind. */
    SimulatedDirectory kill() {
        scheduler.kill();
        return directory;
    }

    SimulatedDirectory directory() {
        return directory;
    }

    private CompletableFuture<Void> renewIfRemoved() {
        if (!config.cluster().rejoins() || directory.raft().last().index() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        return askUntil(found -> {
            if (found.received().values().stream()
                    .anyMatch(report -> RemovedDirectory.isAddedAgain(
                            directory.identity(), config.self().raft(), report.introduction()))) {
                machine.trace("moves its data aside");
                directory = machine.emptyDirectory();
            }
            return true;
        });
    }

    private Inspection local() {
        IdentityRules.requireIncluded(IdentityRules.requireUsable(directory.identity(), config.members(), ROOT), ROOT);
        return directory.raft().inspect();
    }

    private CompletableFuture<Void> repair(Inspection files) {
        RepairRules rules = new RepairRules(directory.identity(), config.storage(), ROOT, false);
        if (rules.decide(files.corruptions(), List.of(), Instant.EPOCH) != RepairRules.Decision.REPAIR) {
            return CompletableFuture.completedFuture(null);
        }
        machine.trace("repairs itself: " + files.corruptions().get(0).detail());
        return askUntil(this::rebuild);
    }

    private boolean rebuild(Responses<NodeConfig.Member, Report> found) {
        Map<Address, DonorReport> reports = new LinkedHashMap<>();
        List<RaftFiles> sources = new ArrayList<>(List.of(directory.raft()));
        found.received().forEach((member, report) -> {
            reports.put(member.raft(), report.donor());
            sources.add(report.files());
        });
        HardState own = directory.raft().hardState();
        Address self = config.self().raft();
        try {
            for (RepairPlan plan : RepairPlan.make(own, reports, self)) {
                for (RaftFiles source : sources) {
                    if (source.reach(plan.last())) {
                        RaftMeta.Vote vote = plan.hardState(own, source.base().term(), self);
                        directory = directory.with(source.upTo(plan.last().index(), vote, plan.applied()));
                        machine.trace("has repaired itself, up to index "
                                + plan.last().index() + " in term " + vote.term());
                        return true;
                    }
                }
            }
        } catch (NotYetException e) {
            machine.trace("waits " + e.getMessage());
        }
        return false;
    }

    private CompletableFuture<Void> admit() {
        return directory.identity().incarnation() == null
                ? askUntil(this::join)
                : CompletableFuture.completedFuture(null);
    }

    private boolean join(Responses<NodeConfig.Member, Report> found) {
        Map<NodeConfig.Member, Introduction> others = new LinkedHashMap<>();
        found.received().forEach((member, report) -> others.put(member, report.introduction()));
        NodeIdentity self = directory.identity();
        JoinRules.Step step = new JoinRules(config, self, ROOT)
                .next(new Responses<>(others, found.failures()), Holder.NONE, "another formation");
        Newcomer newcomer = new Newcomer(self, Level.NEWEST, step.rejoins());
        step.accepters().forEach(member -> machine.ask(member, other -> other.accept(newcomer)));
        NodeIdentity admitted = step.admitted();
        if (admitted != null) {
            directory = new SimulatedDirectory(admitted, directory.raft());
        }
        return admitted != null;
    }

    private CompletableFuture<Void> askUntil(Predicate<Responses<NodeConfig.Member, Report>> isDone) {
        List<NodeConfig.Member> others = config.members().stream()
                .filter(member -> !member.equals(config.self()))
                .toList();
        return Responses.ofAll(
                        others,
                        Deadline.after(TIMEOUT, scheduler),
                        (member, by) -> by.bound(
                                machine.ask(member.raft(), Machine::report),
                                () -> FailureException.late("it is silent")))
                .thenCompose(found -> {
                    if (isDone.test(found)) {
                        return CompletableFuture.completedFuture(null);
                    }
                    CompletableFuture<Void> pause = new CompletableFuture<>();
                    scheduler.after(PAUSE_NANOS, () -> pause.complete(null));
                    return pause.thenCompose(paused -> askUntil(isDone));
                });
    }
}
