package io.trivet.server;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.ExposureRules;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.OpenFiles;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.IdentityRules;
import io.trivet.server.directory.RepairDirectory;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.http.HttpServer;
import io.trivet.server.raft.Admission;
import io.trivet.server.raft.LocalNode;
import io.trivet.server.raft.OfflineLog;
import io.trivet.server.raft.RaftService;
import io.trivet.server.raft.RaftStart;
import io.trivet.server.raft.RestoredStart;
import io.trivet.server.raft.SelfRepair;
import io.trivet.server.raft.health.RepairMetrics;
import io.trivet.server.raft.repair.Inspection;
import io.trivet.server.raft.repair.Position;
import io.trivet.server.raft.repair.RecoverRules;
import io.trivet.server.raft.storage.AppliedFile;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.raft.storage.LimitedStore;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.server.raft.takeover.LogFork;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.ClusterService.Health;
import io.trivet.server.upgrade.Upgrade;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.NewerFormatException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import org.jspecify.annotations.Nullable;

/**
 * One start of a node, in five phases. Their order is what makes a start safe. Each returns what the next one needs, or throws a
 * {@link Refusal}; {@link Refusal.Reason} lists them all, with their exit codes.
 *
 * <p><b>A node votes only at the end of the last phase.</b> By then its files are intact or repaired, its store is where it was, the
 * cluster knows its directory, and no member that it has reached knows of lost writes or a takeover. Only a cluster's single voter elects
 * itself earlier, as JRaft starts: it needs no other vote, and serves no client until the end.
 *
 * <p>Phases 2 and 4 wait for as long as they need other members. If a later phase finds corruption, {@link Node} starts
 * once more.
 */
final class Start {
    private final Scheduler scheduler;
    private final NodeConfig config;
    private final Parts parts;
    private final FatalErrorHandler exit;
    private final Host host;
    private final NodeControl control;
    private volatile @Nullable DataDirectory locked;
    private volatile @Nullable HttpServer http;

    private record Local(LocalNode node, Listeners listeners, Inspection files) {}

    private record Recovered(Store store, StorageSpace space, StoreMetrics metrics, Position position) {}

    /** @param parts receives all that is opened; the caller closes it, even after a refusal */
    Start(Scheduler scheduler, NodeConfig config, Parts parts, FatalErrorHandler exit, Host host, NodeControl control) {
        this.scheduler = scheduler;
        this.config = config;
        this.parts = parts;
        this.exit = exit;
        this.host = host;
        this.control = control;
    }

    /** Blocks until the node takes part in the cluster and listens to clients. There may be no leader yet. */
    ClusterService all() throws InterruptedException {
        try {
            Local local = local();
            Position position = control.interruptibly(() -> repair(local));
            Recovered recovered = recover(local.node(), position);
            Admission admitted = control.interruptibly(() -> admit(local.node(), recovered));
            return run(local, recovered, admitted);
        } catch (IOException | UncheckedIOException | StoreException e) {
            throw refusal(e);
        }
    }

    /** The readiness that {@code /readyz} reports. */
    Health readiness() {
        HttpServer listening = http;
        return listening == null ? new Health(false, "not ready: it does not listen yet") : listening.readiness();
    }

    /** 1. Locks the directory, listens, finishes an interrupted repair, and reads the files. {@link IdentityRules} decides. */
    private Local local() throws IOException, InterruptedException {
        ExposureRules.check(config);
        ConfiguredFiles.check(config);
        DataDirectory directory = parts.add(DataDirectory.open(config));
        locked = directory;
        MemoryBudget memory = MemoryBudget.of(config, host.memoryShares());
        Listeners listeners = new Listeners(scheduler, config, memory, parts, control::isIsolated);
        http = listeners.http;
        host.heap().measure(listeners.http.breaker()::collected);
        host.supervisor().listens(listeners.http::readiness, listeners.clients.each());
        RepairMetrics.register(listeners.metrics, directory);
        new RepairDirectory(directory).recover();
        IdentityRules.requireIncluded(directory.identity(), directory.root());
        LocalNode node = new LocalNode(
                scheduler,
                config,
                memory,
                directory,
                Version.current(),
                notingCorruption(),
                reason -> {
                    listeners.http.starting(reason);
                    host.supervisor().isUp();
                },
                listeners.http.formingOrder(),
                listeners.metrics,
                listeners.clients,
                listeners.raftTls,
                parts::add);
        control.interruptibly(() -> {
            Admission.renewIfRemoved(node);
            RestoredStart.complete(node, storeOptions(memory));
            return node;
        });
        return new Local(node, listeners, Inspection.of(directory));
    }

    /** 2. Replaces corrupt or lost files, with the other members. {@code RepairRules} and {@code RepairPlan} decide. */
    private static Position repair(Local local) throws IOException, InterruptedException {
        return SelfRepair.run(local.node(), local.files());
    }

    /** 3. Requires the log, upgrades old files, brings the store back, and prepares a takeover's log. {@link RecoverRules} decides. */
    private Recovered recover(LocalNode node, Position position) throws IOException {
        DataDirectory directory = node.directory();
        directory.prepareRaft();
        LimitedStore limited = parts.add(LimitedStore.open(scheduler, config, directory, storeOptions(node.memory())));
        Store store = limited.store();
        StoreMetrics metrics = new StoreMetrics(scheduler, node.metrics(), store);
        metrics.register(config.limits().maxStoreBytes());
        RecoverRules.requireReaches(position.lastIndex(), store.appliedIndex());
        Upgrade.run(directory.raft(), store);
        OfflineLog.recover(directory.raft(), AppliedFile.readAtStart(directory.raft()), store);
        LogFork.complete(directory, store);
        return new Recovered(store, limited.space(), metrics, position);
    }

    /**
     * 4. Joins or forms a cluster, and asks its members whether this node has lost writes. {@code JoinRules} and
     * {@code AcknowledgedPosition} decide.
     */
    private static Admission admit(LocalNode node, Recovered recovered) throws IOException, InterruptedException {
        return Admission.await(node, recovered.store(), recovered.space(), recovered.position());
    }

    /** 5. Starts JRaft, asks whether it still belongs to the cluster, installs the guards, and only then votes and serves. */
    private ClusterService run(Local local, Recovered recovered, Admission admitted) throws IOException {
        RaftService raft;
        try {
            raft = RaftStart.run(
                    local.node(), admitted, () -> ConfiguredFiles.obstacle(config), local.listeners()::recordRejoin);
        } catch (RuntimeException e) { // JRaft throws many kinds, and each means that its files cannot be used
            throw refusal(e);
        }
        recovered.metrics().registerAges(raft.log()::clusterMillis);
        raft.takeovers().restartBy(control::restart);
        return new Serving(local.node(), local.listeners(), recovered.store(), raft).start(host.logLevels(), control);
    }

    private StoreOptions storeOptions(MemoryBudget memory) {
        NodeConfig.Storage storage = config.storage();
        return new StoreOptions(
                storage.blockCacheBytes(),
                storage.rowCacheBytes(),
                Math.min(storage.valueCacheBytes(), memory.valueCacheBytes()),
                storage.writeBufferBytes(),
                OpenFiles.ofProcess().forStore());
    }

    private Refusal refusal(Exception failure) {
        return switch (failure) {
            case Refusal refusal -> refusal;
            case AccessDeniedException denied ->
                Reason.UNUSABLE_DIRECTORY.because(
                        "permission denied for " + denied.getFile() + "; give it to the node's user", denied);
            case NewerFormatException _ -> Reason.OTHER_FORMAT.because(String.valueOf(failure.getMessage()), failure);
            default ->
                Reason.STORAGE.because(
                        "the node cannot start from "
                                + config.dataDir().toAbsolutePath().normalize() + ": "
                                + Threads.unwrap(failure).getMessage(),
                        failure);
        };
    }

    /**
     * Records the corruption that caused a failure, for the next start. Returns whether there was any and it was
     * recorded.
     */
    boolean noteCorruption(@Nullable Throwable failure) {
        Corruption corruption = Corruption.causing(failure);
        DataDirectory directory = locked;
        return corruption != null
                && directory != null
                && directory.corruptionNote().add(corruption);
    }

    private FatalErrorHandler notingCorruption() {
        return new FatalErrorHandler() {
            @Override
            public void halt(String message, @Nullable Throwable cause) {
                noteCorruption(cause);
                exit.halt(message, cause);
            }

            @Override
            public void removed(String message) {
                exit.removed(message);
            }
        };
    }
}
