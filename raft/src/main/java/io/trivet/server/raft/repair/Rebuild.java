package io.trivet.server.raft.repair;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.CopyMarker;
import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.Repair;
import io.trivet.server.directory.RepairDirectory;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.snapshot.SnapshotCopy;
import io.trivet.server.raft.snapshot.StoredSnapshot;
import io.trivet.server.raft.storage.NewRaftDirectory;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.statemachine.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a node's {@code raft} directory, in steps that are retried until one succeeds. Used by one thread, which it
 * blocks; any thread may call {@link #loading}.
 */
public final class Rebuild implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Rebuild.class);
    private static final int BATCH_BYTES = 1 << 20;

    /** An offer expires after a minute. A copy that fails in less than this time is retried with another member. */
    private static final Duration SHORTEST_OFFER = Duration.ofSeconds(30);

    private final Scheduler scheduler;
    private final NodeConfig config;
    private final DataDirectory dataDirectory;
    private final RepairDirectory repair;
    private final Corruption corruption;
    private final SalvagedData salvaged;
    private final Donors donors;
    private final NewRaftDirectory newDirectory;
    private final Path snapshots;
    private final SnapshotCopy copy;
    private final RepairSpace space;

    /** This node's own snapshot; null if it has no usable one, or that was deleted to make space. */
    private @Nullable StoredSnapshot own;

    private @Nullable StoredSnapshot received;
    private String receivedFrom = "";
    private String sender = "";
    private String waitsFor = "";
    private int failedSteps;

    /**
     * The first plan that the reports of all voters have proved. It stays safe, whereas later plans may always be ahead
     * of the copy.
     */
    private @Nullable RepairPlan proved;

    /**
     * A new directory that is complete. It stays valid however long it waits, as the node neither votes nor
     * acknowledges entries meanwhile.
     *
     * @param action what was done
     * @param base its snapshot; null without one
     */
    private record Prepared(String action, @Nullable StoredSnapshot base) {}

    private @Nullable Prepared prepared;

    /** Reads what can be salvaged of the node's data. */
    public Rebuild(
            Scheduler scheduler,
            NodeConfig config,
            DataDirectory dataDirectory,
            PeerTransport transport,
            Inspection files,
            KnownMembers known)
            throws IOException {
        this.scheduler = scheduler;
        this.config = config;
        this.dataDirectory = dataDirectory;
        this.repair = new RepairDirectory(dataDirectory);
        this.corruption = files.corruptions().get(0);
        this.donors = new Donors(scheduler, config, dataDirectory, transport, known);
        this.newDirectory = new NewRaftDirectory(repair.part());
        this.snapshots = newDirectory.snapshots();
        this.copy = new SnapshotCopy(scheduler, config.limits(), transport, snapshots);
        this.salvaged = SalvagedData.of(dataDirectory.raft(), files);
        this.own = salvaged.snapshot();
        this.space = new RepairSpace(
                repair, config.limits(), donors, salvaged.hardState().committedIndex());
    }

    /** Serves the salvaged log to other members that are repairing themselves too. */
    public Donor donor() {
        return Donor.of(config.nodeId(), salvaged);
    }

    public LoadingProgress loading() {
        return copy.loading();
    }

    /** Why the last step has not succeeded, as a phrase to follow "waits"; empty if it has made progress. */
    public String waitsFor() {
        return waitsFor;
    }

    /** Returns the repair once it is done, and null before. */
    public @Nullable Repair step() throws IOException, InterruptedException {
        waitsFor = "";
        try {
            Map<Address, DonorReport> reports = donors.survey();
            prepared = prepared == null ? prepareOrMakeSpace(reports) : prepared;
            return prepared == null ? null : commitOrMakeSpace(prepared, reports);
        } catch (NotYetException e) {
            waitsFor = String.valueOf(e.getMessage());
            failedSteps++;
            return null;
        }
    }

    private @Nullable Repair commitOrMakeSpace(Prepared complete, Map<Address, DonorReport> reports)
            throws IOException, NotYetException {
        String shortage = space.shortage(complete.base(), reports);
        if (shortage.isEmpty()) {
            return repair.commit(corruption, complete.action());
        }
        makeSpace(reports, own != null && own.equals(complete.base()), shortage);
        return null;
    }

    private @Nullable Prepared prepareOrMakeSpace(Map<Address, DonorReport> reports)
            throws IOException, InterruptedException, NotYetException {
        try {
            return prepare(reports);
        } catch (IOException e) {
            if (!Disk.isFull(e)) {
                throw e;
            }
            Disk.deleteTree(DataFiles.log(repair.part()));
            makeSpace(reports, false, Disk.reason(e));
            return null;
        }
    }

    /** Tries to complete the new directory. Returns null if it is not complete yet. */
    private @Nullable Prepared prepare(Map<Address, DonorReport> reports)
            throws IOException, InterruptedException, NotYetException {
        for (RepairPlan plan : plans(reports)) {
            LogCopy log = new LogCopy(
                    sources(plan, reports), plan.last(), salvaged.hardState().applied());
            for (StoredSnapshot base :
                    Stream.of(own, received).filter(Objects::nonNull).toList()) {
                if (log.write(newDirectory, base.id())) {
                    return new Prepared(complete(plan, base, log), base);
                }
            }
            if (log.write(newDirectory, EntryId.NONE)) {
                return new Prepared(complete(plan, null, log), null);
            }
        }
        receiveSnapshot(reports);
        return null;
    }

    private List<RepairPlan> plans(Map<Address, DonorReport> reports) throws NotYetException {
        List<RepairPlan> plans =
                RepairPlan.make(salvaged.hardState(), reports, config.self().raft());
        if (proved == null && !plans.get(0).keepsVote()) {
            proved = plans.get(0);
        }
        return Stream.concat(Stream.ofNullable(proved), plans.stream())
                .distinct()
                .toList();
    }

    /**
     * The logs to copy from. One with entries that were replaced may lead the copy into a dead end, so the order must
     * rotate after each failed step.
     */
    private List<LogCopy.Source> sources(RepairPlan plan, Map<Address, DonorReport> reports) {
        List<LogCopy.Source> sources = new ArrayList<>(List.of(new LogCopy.Source(
                config.nodeId(),
                from -> salvaged.log().read(from, BATCH_BYTES),
                salvaged.hardState().committedIndex())));
        reports.entrySet().stream()
                .sorted(Comparator.comparing(report -> report.getValue().runs())) // it may be far behind
                .forEach(report -> sources.add(
                        report.getKey().equals(plan.source()) ? 0 : sources.size(),
                        new LogCopy.Source(
                                report.getValue().id(),
                                donors.log(report.getKey(), plan.last().index())::read,
                                report.getValue().committedIndex())));
        Collections.rotate(sources, -failedSteps);
        return sources;
    }

    /** The intact members. The last sender of a snapshot comes first, as it has the files that have already arrived. */
    private List<Address> intact(Map<Address, DonorReport> reports) {
        Comparator<DonorReport> preferred = Comparator.comparing(
                        (DonorReport report) -> report.id().equals(sender))
                .thenComparingLong(DonorReport::committedIndex);
        return reports.entrySet().stream()
                .filter(report -> report.getValue().state() == DonorReport.State.SOUND)
                .sorted(Map.Entry.comparingByValue(preferred.reversed()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns when a newer snapshot has arrived, or a part of one. */
    private void receiveSnapshot(Map<Address, DonorReport> reports)
            throws IOException, InterruptedException, NotYetException {
        List<Address> intact = intact(reports);
        for (Address member : intact) {
            if (receiveFrom(member, reports)) {
                return;
            }
        }
        throw new NotYetException(
                intact.isEmpty()
                        ? "for a sound member: the others are down or damaged"
                        : "for a member that has the entries that it lacks");
    }

    private boolean receiveFrom(Address member, Map<Address, DonorReport> reports)
            throws IOException, InterruptedException, NotYetException {
        DonorReport report = Objects.requireNonNull(reports.get(member));
        Deadline expected = Deadline.after(SHORTEST_OFFER, scheduler);
        String uri = donors.offerSnapshot(member);
        try {
            StoredSnapshot next = uri.isEmpty() ? received : copy.receive(member, uri, received);
            if (!uri.isEmpty() && next == null) {
                makeSpace(reports, false, copy.shortage());
            } else if (Objects.equals(next, received)) {
                return false;
            } else {
                received = next;
                receivedFrom = report.id();
            }
        } catch (SnapshotCopy.AbortedException e) {
            LOG.debug("the copy goes on with the next offer", e);
            if (!expected.hasPassed()) {
                return false;
            }
        }
        sender = report.id();
        return true;
    }

    private void makeSpace(Map<Address, DonorReport> reports, boolean keepsSnapshots, String shortage)
            throws IOException, NotYetException {
        Path deleted = space.delete(reports, keepsSnapshots);
        if (deleted == null) {
            throw new NotYetException("for space: " + shortage);
        }
        own = own != null && deleted.startsWith(own.directory()) ? null : own;
        LOG.warn("deleted {}, as the disk has no space for both it and the repaired data", deleted);
    }

    /** Adds the snapshot and the vote to the new log. Returns what was done. */
    private String complete(RepairPlan plan, @Nullable StoredSnapshot base, LogCopy log) throws IOException {
        boolean isReceived = base != null && base.equals(received);
        if (!isReceived) {
            received = null;
            Disk.deleteTree(snapshots);
            Disk.makeDirectories(snapshots);
        }
        if (base != null && !isReceived) {
            base.linkInto(snapshots);
            if (CopyMarker.exists(DataFiles.snapshots(dataDirectory.raft()))) {
                CopyMarker.add(snapshots, base.id().index());
            }
        }
        writeMeta(plan, base == null ? 0 : base.id().term());
        if (dataDirectory.identityCorruption() != null) {
            dataDirectory.update(dataDirectory.identity());
        }
        if (isReceived) {
            return "copied the data of " + receivedFrom;
        }
        List<String> others =
                log.used().stream().filter(id -> !id.equals(config.nodeId())).toList();
        return "rebuilt its store, snapshot and log from its own sound files"
                + (others.isEmpty() ? "" : " and the log of " + String.join(" and ", others));
    }

    private void writeMeta(RepairPlan plan, long snapshotTerm) throws IOException {
        RaftMeta.Vote vote =
                plan.hardState(salvaged.hardState(), snapshotTerm, config.self().raft());
        PositionsFile.read(
                        dataDirectory.raft(),
                        Objects.requireNonNull(dataDirectory.identity().incarnation())
                                .id())
                .write(repair.part());
        newDirectory.finish(vote.term(), vote.candidate(), plan.applied());
    }

    /** Deletes the new directory, as the node continues with its old data. */
    public void abandon() throws IOException {
        Disk.deleteTree(repair.part());
    }

    @Override
    public void close() throws IOException {
        salvaged.close();
    }
}
