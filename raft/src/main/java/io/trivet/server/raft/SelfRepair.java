package io.trivet.server.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.IdentityRules;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.Repair;
import io.trivet.server.directory.RepairHistory;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.belonging.BelongingPoll;
import io.trivet.server.raft.belonging.BelongingReport;
import io.trivet.server.raft.belonging.BelongingReport.Peer;
import io.trivet.server.raft.belonging.BelongingRules;
import io.trivet.server.raft.belonging.BelongingVerdict;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.repair.Inspection;
import io.trivet.server.raft.repair.KnownMembers;
import io.trivet.server.raft.repair.Position;
import io.trivet.server.raft.repair.Rebuild;
import io.trivet.server.raft.repair.RepairRules;
import io.trivet.server.raft.repair.SecondCopies;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second phase of a start: repairs the node's data if it is corrupt; see the package {@code repair}. Meanwhile it
 * has a network of its own, on which the node reports its status and serves its salvaged log. Used by the thread that
 * starts the node, which it blocks.
 */
public final class SelfRepair {
    private static final Logger LOG = LoggerFactory.getLogger(SelfRepair.class);
    private static final String REPAIRS = "repairs itself";
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

    /** How long a repair may make no progress before the operator is advised of alternatives. */
    private static final Duration ADVICE_DELAY = Duration.ofSeconds(10);

    private final Scheduler scheduler;
    private final NodeConfig config;
    private final DataDirectory directory;
    private final LocalNode local;
    private final RepairRules rules;
    private final Inspection files;
    private final KnownMembers known;

    /** The first corruption found, which messages name. */
    private final Corruption corruption;

    /** The instances that members have reported as removed, which get no data. */
    private final Set<String> removed = ConcurrentHashMap.newKeySet();

    private volatile String doing = "";

    private SelfRepair(LocalNode local, RepairRules rules, Inspection files, KnownMembers known) {
        this.files = files;
        this.known = known;
        this.corruption = files.corruptions().get(0);
        this.scheduler = local.scheduler();
        this.config = local.config();
        this.directory = local.directory();
        this.local = local;
        this.rules = rules;
    }

    /**
     * Repairs the node if needed, and returns its position once it may continue to start. A file may still be corrupt
     * then, if repairs are off, or it has no other member. It is left to the start and the scrub to refuse that.
     *
     * @throws IOException when the disk fails
     * @throws Refusal when the node cannot repair itself, was removed, or a takeover has left it out
     */
    public static Position run(LocalNode local, Inspection inspection) throws IOException, InterruptedException {
        List<Corruption> corruptions = inspection.corruptions();
        if (corruptions.isEmpty()) {
            return inspection.position();
        }
        DataDirectory directory = local.directory();
        KnownMembers known = KnownMembers.of(local.config(), directory);
        boolean isAlone = known.all().isEmpty();
        RepairRules rules = new RepairRules(directory.identity(), local.config().storage(), directory.root(), isAlone);
        RepairRules.Decision decision = rules.decide(corruptions, RepairHistory.read(directory.raft()), Instant.now());
        if (decision == RepairRules.Decision.REPAIR) {
            inspection.found().forEach(directory.corruptionNote()::add);
            new SelfRepair(local, rules, inspection, known).repair();
            return Inspection.of(directory).position();
        } else if (decision == RepairRules.Decision.CONTINUE_UNREPAIRED) {
            LOG.warn("{}", rules.repairIsOff(corruptions.get(0)));
        }
        return inspection.position();
    }

    private void repair() throws IOException, InterruptedException {
        LOG.warn("{} repairs itself: {}", config.nodeId(), corruption.detail());
        Repair repair = SecondCopies.repair(directory, files.corruptions());
        repair = repair == null ? rebuild() : repair;
        if (repair != null) {
            LOG.warn(
                    "{} has repaired itself, {} s after it found the damage: it {}{}",
                    config.nodeId(),
                    repair.duration().toSeconds(),
                    repair.action(),
                    repair.aside().isEmpty()
                            ? ""
                            : "; what it had before is in " + directory.root().resolve(repair.aside()));
        }
    }

    /** Rebuilds the node's data. Returns null if the node has no other member, and cannot repair itself alone. */
    private @Nullable Repair rebuild() throws IOException, InterruptedException {
        PeerService peers = new PeerService(local);
        try (MemberNetwork members = local.network(peers)) {
            members.includeVoters(known::ofLastRun);
            askMembers(members.transport());
            members.giveDataTo(instance -> !removed.contains(instance));
            return rebuild(peers, members);
        }
    }

    /**
     * Asks whether this node still belongs to the cluster. Blocks for seconds while a member is silent.
     *
     * @throws Refusal when it was removed, which is recorded in its data directory
     */
    private BelongingVerdict askMembers(PeerTransport transport) throws IOException {
        NodeIdentity self = directory.identity();
        BelongingRules belonging =
                new BelongingRules(Objects.requireNonNull(self.incarnation()), self.instance(), List.copyOf(removed));
        List<Peer> peers = known.all().stream()
                .map(address -> new Peer(address, known.ofLastRun().contains(address)))
                .toList();
        List<BelongingReport> reports = new BelongingPoll(scheduler, transport, belonging, peers)
                .ask(peers, BelongingPoll.TIMEOUT, presence -> false)
                .join();
        removed.addAll(belonging.removedInstances(reports));
        BelongingVerdict verdict = belonging.decide(reports);
        if (verdict instanceof BelongingVerdict.Removed) {
            directory.leave(self.with(NodeIdentity.State.REMOVED, self.origin()));
            throw IdentityRules.removed(self);
        }
        return verdict;
    }

    /** A takeover is not recorded: without its store, the node may trust a member that was removed. So each start asks again. */
    private Refusal refusalAfter(Incarnation successor) {
        NodeIdentity self = directory.identity();
        return successor.hasFounder(self.instance())
                ? rules.notDuringTakeover(corruption)
                : IdentityRules.leftOut(self.admitted(successor), directory.root());
    }

    private @Nullable Repair rebuild(PeerService peers, MemberNetwork members)
            throws IOException, InterruptedException {
        String group =
                Objects.requireNonNull(directory.identity().incarnation()).groupId(config.clusterId());
        ExecutorService donations = scheduler.pool("trivet-donor", 1);
        report(REPAIRS + ", and reads what is left of its data");
        try (TimerThread progress = scheduler.timer("trivet-repair");
                Rebuild rebuild = new Rebuild(scheduler, config, directory, members.transport(), files, known)) {
            members.transport().admitted(group);
            peers.admitted(group);
            peers.donate(rebuild.donor(), donations);
            peers.handle(
                    PeerRequest.Kind.STATUS,
                    body -> PeerCodec.encode(MemberStatus.inRepair(
                            "it " + doing + ". The damage: " + corruption.detail(), rebuild.loading())));
            members.listen();
            progress.every(PROGRESS_INTERVAL, () -> {
                LoadingProgress loading = rebuild.loading();
                local.waiting().accept(loading.totalBytes() == 0 ? doing : doing + "; loading its data, " + loading);
            });
            return repeat(rebuild, members.transport());
        } finally {
            donations.shutdown();
        }
    }

    private @Nullable Repair repeat(Rebuild rebuild, PeerTransport transport) throws IOException, InterruptedException {
        Set<String> logged = new HashSet<>();
        Duration pause = FIRST_PAUSE;
        Deadline adviceAt = Deadline.after(ADVICE_DELAY, scheduler);
        report(REPAIRS);
        while (true) {
            Repair repair = rebuild.step();
            if (repair != null) {
                return repair;
            } else if (rules.isAlone()) {
                LOG.error(
                        "{} cannot repair itself without another member. To go on, {}",
                        config.nodeId(),
                        rules.salvage());
                rebuild.abandon();
                return null;
            } else if (rebuild.waitsFor().isEmpty()) {
                pause = FIRST_PAUSE;
                adviceAt = Deadline.after(ADVICE_DELAY, scheduler);
                report(REPAIRS);
            } else {
                if (askMembers(transport) instanceof BelongingVerdict.TakenOver takenOver) {
                    throw refusalAfter(takenOver.successor());
                }
                report(REPAIRS + ", and waits " + rebuild.waitsFor() + (adviceAt.hasPassed() ? rules.advice() : ""));
            }
            if (!doing.equals(REPAIRS) && logged.add(doing.replaceAll("[0-9]+ MiB", ""))) {
                LOG.warn("{} {}", config.nodeId(), doing);
            }
            Thread.sleep(pause.toMillis());
            pause = Collections.min(List.of(pause.multipliedBy(2), LONGEST_PAUSE));
        }
    }

    private void report(String now) {
        doing = now;
        local.waiting().accept(now);
    }
}
