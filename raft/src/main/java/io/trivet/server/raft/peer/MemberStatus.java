package io.trivet.server.raft.peer;

import io.trivet.server.config.NodeConfig;
import io.trivet.statemachine.command.Level;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a member reports about itself.
 *
 * @param role its current role
 * @param term the latest Raft term that it has seen a leader of, 0 before the first
 * @param leader the node id of the leader it knows, null when it knows none
 * @param appliedIndex the last log index that it has applied
 * @param committedIndex the last log index that it knows to be committed
 * @param revision the revision of its store
 * @param version the version of its software
 * @param level the {@link Level} that its build understands
 * @param clusterLevel the cluster's level, as its store has it
 * @param shortage why it has no disk space for more data; empty when it has
 * @param loading how much of its data has arrived, while the leader sends it or it waits for space
 * @param behind its lag in time, by node id; a leader adds the other members'. Unknown figures are missing
 * @param fault says that its disk hangs, or its data is corrupt; empty otherwise
 * @param syncTime the median time of its log's last syncs; zero when that is not known
 * @param hangs whether the fault keeps it from storing entries. A corrupt member still stores them
 * @param freeBytes how much of its disk it may still use; {@link #UNKNOWN_SPACE} if it does not say
 * @param room how much more data it can take now
 */
public record MemberStatus(
        Role role,
        long term,
        @Nullable String leader,
        long appliedIndex,
        long committedIndex,
        long revision,
        String version,
        int level,
        int clusterLevel,
        String shortage,
        LoadingProgress loading,
        Map<String, Duration> behind,
        String fault,
        Duration syncTime,
        Integrity integrity,
        Candidacy candidacy,
        boolean hangs,
        long freeBytes,
        RootToken rootToken,
        Room room) {

    /** The status of a member that does not report its room. */
    public MemberStatus(
            Role role,
            long term,
            @Nullable String leader,
            long appliedIndex,
            long committedIndex,
            long revision,
            String version,
            int level,
            int clusterLevel,
            String shortage,
            LoadingProgress loading,
            Map<String, Duration> behind,
            String fault,
            Duration syncTime,
            Integrity integrity,
            Candidacy candidacy,
            boolean hangs,
            long freeBytes,
            RootToken rootToken) {
        this(
                role,
                term,
                leader,
                appliedIndex,
                committedIndex,
                revision,
                version,
                level,
                clusterLevel,
                shortage,
                loading,
                behind,
                fault,
                syncTime,
                integrity,
                candidacy,
                hangs,
                freeBytes,
                rootToken,
                Room.UNKNOWN);
    }

    /** The {@link #freeBytes} of a member that does not respond. */
    public static final long UNKNOWN_SPACE = Long.MAX_VALUE;

    /**
     * Whether it needs a snapshot and lacks space. It takes no entries meanwhile, so writes do not fill its disk, and
     * the leader does not wait for it.
     */
    public boolean waitsForSpace() {
        return loading.totalBytes() > 0 && !shortage.isEmpty();
    }

    /**
     * Whether it can store entries now. A response is not enough: it may need a snapshot first, or its disk may hang.
     * Every count of a write quorum must use this.
     */
    public boolean canAcknowledge() {
        return role != Role.UNREACHABLE && loading.totalBytes() == 0 && !hangs;
    }

    /**
     * Whether it {@link #canAcknowledge}, and has shown that by receiving a committed index. A member that was away may need a snapshot
     * before it knows.
     */
    public boolean hasCaughtUpTo(long index) {
        return canAcknowledge() && committedIndex >= index;
    }

    /** This status with the role of an observer. The member itself may not know yet that it is one. */
    public MemberStatus ofObserver() {
        return role != Role.FOLLOWER && role != Role.LEARNER
                ? this
                : new MemberStatus(
                        Role.OBSERVER,
                        term,
                        leader,
                        appliedIndex,
                        committedIndex,
                        revision,
                        version,
                        level,
                        clusterLevel,
                        shortage,
                        loading,
                        behind,
                        fault,
                        syncTime,
                        integrity,
                        candidacy,
                        hangs,
                        freeBytes,
                        rootToken,
                        room);
    }

    /** Whether it has found corruption that is not repaired yet. */
    public boolean isCorrupt() {
        return integrity.isCorrupt();
    }

    /** Whether it is corrupt, or differs from another replica while no quorum has its digest. */
    public boolean isSuspect() {
        return isCorrupt() || check().verdict() == Integrity.Verdict.DIFFERENT;
    }

    /** The member's last check. */
    public Integrity.Check check() {
        return integrity.check();
    }

    /** The status of a node that is repairing itself. It takes no part in Raft, so it counts as unreachable. */
    public static MemberStatus inRepair(String fault, LoadingProgress loading) {
        return unreachable(fault, loading, true);
    }

    private static MemberStatus unreachable(String fault, LoadingProgress loading, boolean isCorrupt) {
        return new MemberStatus(
                Role.UNREACHABLE,
                0,
                null,
                0,
                0,
                0,
                "",
                0,
                0,
                "",
                loading,
                Map.of(),
                fault,
                Duration.ZERO,
                new Integrity(Integrity.Check.NONE, isCorrupt, null),
                Candidacy.DEFAULT,
                false,
                UNKNOWN_SPACE,
                RootToken.UNKNOWN);
    }

    /** The status of a member that did not respond. */
    public static final MemberStatus UNREACHABLE = unreachable("", LoadingProgress.NONE, false);

    /**
     * The part of the status that decides which member should lead.
     *
     * @param priority its {@code raft.leader_priority}
     * @param unreachable the ids of the members that did not respond when it last asked for their status
     * @param deferral why it leads although a voter has a higher priority; empty otherwise
     * @param isPartitioned whether it cannot connect to the leader that it follows
     */
    public record Candidacy(int priority, List<String> unreachable, String deferral, boolean isPartitioned) {
        public static final Candidacy DEFAULT =
                new Candidacy(NodeConfig.Raft.DEFAULT_LEADER_PRIORITY, List.of(), "", false);

        void write(DataOutputStream out) throws IOException {
            out.writeInt(priority);
            out.writeInt(unreachable.size());
            for (String member : unreachable) {
                out.writeUTF(member);
            }
            out.writeUTF(deferral);
            out.writeBoolean(isPartitioned);
        }

        static Candidacy read(DataInputStream in) throws IOException {
            int priority = in.readInt();
            List<String> unreachable = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                unreachable.add(in.readUTF());
            }
            return new Candidacy(priority, List.copyOf(unreachable), in.readUTF(), in.readBoolean());
        }
    }
}
