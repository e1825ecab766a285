package io.trivet.server.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.folder.Damage;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.folder.NodeIdentity;
import io.trivet.server.folder.Repair;
import io.trivet.server.folder.RepairFolder;
import io.trivet.server.folder.RepairHistory;
import io.trivet.server.raft.peer.Loading;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.repair.Inspection;
import io.trivet.server.raft.repair.KnownMembers;
import io.trivet.server.raft.repair.Position;
import io.trivet.server.raft.repair.Rebuild;
import io.trivet.server.raft.repair.SecondCopies;
import io.trivet.server.raft.takeover.Standing;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first step of a node's start: repairs its data if that is damaged; see the package {@code repair}. Meanwhile it has a network of its
 * own, on which the node tells its status and gives what is left of its log. Used by the thread that starts the node, which it blocks.
 */
public final class SelfRepair {
    private static final Logger LOG = LoggerFactory.getLogger(SelfRepair.class);
    private static final String REPAIRS = "repairs itself";
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

    /** After so long without progress, the operator learns what else can be done. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Scheduler scheduler;
    private final NodeConfig config;
    private final DataFolder folder;
    private final Consumer<String> waiting;
    private final Function<PeerService, MemberNetwork> network;
    private volatile String doing = "";

    /**
     * @param waiting receives what the node is waiting for
     * @param clients as in {@link RaftService#start}
     */
    public SelfRepair(
            Scheduler scheduler,
            NodeConfig config,
            DataFolder folder,
            Consumer<String> waiting,
            IoThreads clients,
            @Nullable TlsConnections tls) {
        this.scheduler = scheduler;
        this.config = config;
        this.folder = folder;
        this.waiting = waiting;
        this.network = peers -> new MemberNetwork(scheduler, config, clients, tls, peers);
    }

    /**
     * Returns once the node may go on with its start. A file may still be damaged then, if repairs are off, or it has no other member.
     * It is left to the start and the scrub to refuse that.
     *
     * @throws IOException when the disk fails
     * @throws Refusal when it was removed, or a takeover has left it out
     */
    public Position run() throws IOException, InterruptedException {
        new RepairFolder(folder).recover();
        Standing.requireIncluded(folder);
        Inspection inspection = inspect();
        List<Damage> damages = new ArrayList<>(folder.damage().read().damages());
        damages.addAll(inspection.found());
        for (Damage damage : damages) {
            if (!damage.kind().isOfFile() && folder.identity().formation() != null) {
                requireRepairable(damage);
            }
        }
        if (damages.isEmpty() || folder.identity().state() != NodeIdentity.State.MEMBER) {
            return inspection.position();
        } else if (!config.storage().repairs()) {
            LOG.warn("{}", repairIsOff(damages.get(0)));
            return inspection.position();
        }
        requireFewRepairs(damages.get(0));
        inspection.found().forEach(folder.damage()::add);
        LOG.warn("{} repairs itself: {}", config.nodeId(), damages.get(0).detail());
        Repair repair = SecondCopies.repair(folder, damages);
        repair = repair == null ? rebuild(damages) : repair;
        if (repair != null) {
            LOG.warn(
                    "{} has repaired itself, {} s after it found the damage: it {}{}",
                    config.nodeId(),
                    repair.duration().toSeconds(),
                    repair.action(),
                    repair.aside().isEmpty()
                            ? ""
                            : "; what it had before is in " + folder.root().resolve(repair.aside()));
        }
        return inspect().position();
    }

    /** No node starts without it: nothing else sees that the log has lost entries. */
    private Inspection inspect() throws IOException {
        return Inspection.of(folder);
    }

    /** No checksum shows such damage, so the node would pass for intact. A refused start leaves the proof as it is, for the next one. */
    private void requireRepairable(Damage damage) throws IOException {
        if (isAlone()) {
            throw Reason.NOT_REPAIRED.because(damage.detail() + ". " + config.nodeId()
                    + " cannot repair itself without another member, and stays down. To go on, " + salvage());
        } else if (folder.identity().state() == NodeIdentity.State.TAKING_OVER) {
            throw notDuringTakeover(damage);
        } else if (!config.storage().repairs()) {
            throw Reason.NOT_REPAIRED.because(repairIsOff(damage));
        }
    }

    private boolean isAlone() throws IOException {
        return KnownMembers.of(config, folder).all().isEmpty();
    }

    private Refusal notDuringTakeover(Damage damage) throws IOException {
        return Reason.NOT_REPAIRED.because(damage.detail() + ". " + config.nodeId()
                + " cannot repair itself in the middle of a takeover" + advice());
    }

    private String repairIsOff(Damage damage) throws IOException {
        return damage.detail() + ". storage.repair is off: turn it on, or " + replacement();
    }

    /** A repair counts also if the clock was set back since. */
    private void requireFewRepairs(Damage damage) throws IOException {
        Instant now = Instant.now();
        long recent = RepairHistory.read(folder.raft()).stream()
                .filter(repair -> Duration.between(repair.repaired(), now).abs().toDays() == 0)
                .count();
        if (recent >= config.storage().maxRepairsPerDay()) {
            throw Reason.NOT_REPAIRED.because(
                    damage.detail() + ". " + config.nodeId() + " stays down, as it has repaired itself " + recent
                            + " times within 24 hours (storage.max_repairs_per_day): its disk is bad, or its memory. Check both. Then "
                            + replacement());
        }
    }

    private String replacement() throws IOException {
        return isAlone()
                ? salvage()
                : "move " + folder.root() + " away, run bin/trivet member replace " + config.nodeId()
                        + " --wait 0 --endpoint ANOTHER_MEMBER, and start the node";
    }

    /** No file tells how many revisions were lost, so a restore cannot check its default against them. */
    private String salvage() {
        return "save what is left with bin/trivet snapshot save FILE --salvage --data-dir " + folder.root()
                + ", and restore that or a newer backup, as the node's user: bin/trivet restore FILE --config CONFIG"
                + " --move-aside --bump-revision 1000000000 (docs/repair.md)";
    }

    /** Null when the node has no other member, and cannot repair itself alone. */
    private @Nullable Repair rebuild(List<Damage> damages) throws IOException, InterruptedException {
        KnownMembers known = KnownMembers.of(config, folder);
        PeerService peers = new PeerService(config, folder);
        try (MemberNetwork members = network.apply(peers)) {
            Standing standing = new Standing(scheduler, folder, members.transport(), known.all(), known.ofLastRun());
            standing.ask();
            members.giveDataTo(instance -> !standing.wasRemoved(instance));
            return rebuild(damages, peers, members, standing);
        }
    }

    private @Nullable Repair rebuild(List<Damage> damages, PeerService peers, MemberNetwork members, Standing standing)
            throws IOException, InterruptedException {
        String group = Objects.requireNonNull(folder.identity().formation()).groupId(config.clusterId());
        ExecutorService donations = scheduler.pool("trivet-donor", 1);
        tell(REPAIRS + ", and reads what is left of its data");
        try (TimerThread progress = scheduler.timer("trivet-repair");
                Rebuild rebuild = new Rebuild(scheduler, config, folder, members.transport(), damages)) {
            members.transport().admitted(group);
            peers.admitted(group);
            peers.donate(rebuild.donor(), donations);
            peers.answer(
                    PeerRequest.Kind.STATUS,
                    body -> PeerCodec.encode(MemberStatus.inRepair(
                            "it " + doing + ". The damage: " + damages.get(0).detail(), rebuild.loading())));
            members.listen();
            progress.every(PROGRESS_INTERVAL, () -> {
                Loading loading = rebuild.loading();
                waiting.accept(loading.totalBytes() == 0 ? doing : doing + "; loading its data, " + loading);
            });
            return repeat(rebuild, standing, damages.get(0));
        } finally {
            donations.shutdown();
        }
    }

    private @Nullable Repair repeat(Rebuild rebuild, Standing standing, Damage damage)
            throws IOException, InterruptedException {
        Set<String> logged = new HashSet<>();
        Duration pause = FIRST_PAUSE;
        Deadline patience = Deadline.after(PATIENCE, scheduler);
        tell(REPAIRS);
        while (true) {
            Repair repair = rebuild.step();
            if (repair != null) {
                return repair;
            } else if (isAlone()) {
                LOG.error("{} cannot repair itself without another member. To go on, {}", config.nodeId(), salvage());
                rebuild.abandon();
                return null;
            } else if (rebuild.waitsFor().isEmpty()) {
                pause = FIRST_PAUSE;
                patience = Deadline.after(PATIENCE, scheduler);
                tell(REPAIRS);
            } else {
                standing.ask();
                if (standing.hasMissedTakeover()) {
                    throw notDuringTakeover(damage);
                }
                tell(REPAIRS + ", and waits " + rebuild.waitsFor() + (patience.hasPassed() ? advice() : ""));
            }
            if (!doing.equals(REPAIRS) && logged.add(doing.replaceAll("[0-9]+ MiB", ""))) {
                LOG.warn("{} {}", config.nodeId(), doing);
            }
            Thread.sleep(pause.toMillis());
            pause = Collections.min(List.of(pause.multipliedBy(2), LONGEST_PAUSE));
        }
    }

    private String advice() throws IOException {
        return ". Start all members. If the others have a leader, you may instead stop this node, " + replacement()
                + ". If they cannot have one, stop this node and run bin/trivet takeover on another."
                + " If no other is intact, stop all nodes, " + salvage();
    }

    private void tell(String now) {
        doing = now;
        waiting.accept(now);
    }
}
