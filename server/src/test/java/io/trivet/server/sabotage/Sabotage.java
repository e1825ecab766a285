package io.trivet.server.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.isConstructor;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.matcher.ElementMatcher;

/** The ways in which a server can be broken, each in one method. */
enum Sabotage {
    READS_WITHOUT_BARRIER(ReadsWithoutBarrier.class, "io.trivet.server.service.StoreAccess", named("barrier")),
    READ_JOINS_ROUND(ReadJoinsRound.class, "io.trivet.server.raft.read.ReadBarrier", named("await")),
    FORWARDS_TWICE(
            ForwardsTwice.class,
            "io.trivet.server.raft.peer.PeerTransport",
            named("ask").and(takesArguments(4))),
    SENT_TWICE(SentTwice.class, "io.trivet.server.raft.write.WriteQueue", named("isForLeaderChange")),
    UNKNOWN_AS_NOT_APPLIED(UnknownAsNotApplied.class, "io.trivet.server.failure.FailureException", named("unknown")),
    APPLIED_TWICE(
            AppliedTwice.class,
            "io.trivet.statemachine.storage.Meta",
            named("open").and(takesArguments(2))),
    LOST_ENTRY(LostEntry.class, "io.trivet.server.raft.OfflineLog", named("recover")),
    UNSYNCED_LOG(UnsyncedLog.class, "io.trivet.server.log.LogSegment", named("sync")),
    SNAPSHOT_MISSES_WRITES(
            SnapshotMissesWrites.class,
            "com.alipay.sofa.jraft.storage.snapshot.SnapshotExecutorImpl",
            named("onSnapshotSaveDone")),
    OLD_LEADER_READS(OldLeaderReads.class, "io.trivet.server.service.StoreAccess", named("barrier")),
    TRANSACTION_IN_HALVES(TransactionInHalves.class, "io.trivet.statemachine.ApplyBatch", named("change")),
    LIST_MIXES_REVISIONS(ListMixesRevisions.class, "io.trivet.statemachine.list.RangeWalk", isConstructor()),
    FORGOTTEN_OUTCOMES(ForgottenOutcomes.class, "io.trivet.statemachine.ApplyBatch", named("kept")),
    LOST_EVENTS(LostEvents.class, "io.trivet.server.service.watch.LiveChanges", named("deliver")),
    EXTENDED_LEASES(ExtendedLeases.class, "io.trivet.statemachine.storage.ClusterTime", named("at")),
    FAST_CLOCK(FastClock.class, "io.trivet.server.raft.write.ClusterClock", isConstructor()),
    ANY_TOKEN(AnyToken.class, "io.trivet.statemachine.Locking", named("isHeld")),
    FORGETFUL_NODES(ReadsWithoutBarrier.class, "io.trivet.server.service.StoreAccess", named("ownWrites")),
    UNRENEWED_LEASES(UnrenewedLeases.class, "io.trivet.statemachine.storage.ClusterTime", named("renewed")),
    DEPARTED_HOLDERS(DepartedHolders.class, "io.trivet.server.service.LockService", named("releaseUnwanted")),
    VOTES_TOO_EARLY(VotesTooEarly.class, "io.trivet.server.raft.repair.RepairPlan", named("silentVoters")),
    UNNOTICED_LOSS(UnnoticedLoss.class, "io.trivet.server.raft.repair.Inspection", named("proofOfLoss")),
    ADMITTED_EARLY(AdmittedEarly.class, "io.trivet.server.raft.membership.VoterReconciler", named("countsOn")),
    LATE_VOTE(LateVote.class, "io.trivet.server.raft.membership.VoterReconciler", named("isVoter")),
    NO_FENCE(NoFence.class, "io.trivet.server.directory.Fence", isConstructor()),
    REMOVED_VOTER(RemovedVoter.class, "io.trivet.server.raft.membership.Members", named("standsWith")),
    UNARCHIVED_ENTRY(UnarchivedEntry.class, "io.trivet.client.admin.LogPage", isConstructor()),
    DIFFERENT_ARCHIVE(DifferentArchive.class, "io.trivet.client.admin.LogPage$Entry", isConstructor()),
    DIFFERENT_REPLICA(DifferentReplica.class, "io.trivet.statemachine.ApplyBatch", named("put")),
    UNCOUNTED_MEMORY(UncountedMemory.class, "io.trivet.server.http.connection.Flow", named("begin"));

    private final Class<?> advice;
    private final String target;
    private final ElementMatcher<? super MethodDescription> method;

    /**
     * @param advice what runs at the begin or the end of the method
     * @param target the name of the class that is broken
     * @param method its method; there must be exactly one
     */
    Sabotage(Class<?> advice, String target, ElementMatcher<? super MethodDescription> method) {
        this.advice = advice;
        this.target = target;
        this.method = method;
    }

    /**
     * The sabotage of a name, such as {@code lost-entry}.
     *
     * @throws IllegalArgumentException when there is none; the message lists the names
     */
    static Sabotage ofName(String name) {
        return Arrays.stream(values())
                .filter(sabotage -> sabotage.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no sabotage '" + name + "'; there are "
                        + Arrays.stream(values()).map(Sabotage::toString).collect(Collectors.joining(", "))));
    }

    Class<?> advice() {
        return advice;
    }

    String target() {
        return target;
    }

    ElementMatcher<? super MethodDescription> method() {
        return method;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
