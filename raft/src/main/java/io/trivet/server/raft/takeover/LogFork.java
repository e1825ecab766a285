package io.trivet.server.raft.takeover;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.IdentityRules;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.directory.Takeover;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.Voters;
import io.trivet.server.raft.storage.EntryCodec;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a node's log for the cluster incarnation that has taken over, before Raft starts. Must be idempotent, as it
 * is repeated after a crash: the data directory says {@link State#TAKING_OVER} until all is on disk. Stateless.
 */
public final class LogFork {
    private static final Logger LOG = LoggerFactory.getLogger(LogFork.class);

    private LogFork() {}

    /**
     * Does nothing unless the data directory has recorded a takeover.
     *
     * @throws Refusal when the node is left out
     */
    public static void complete(DataDirectory directory, Store store) throws IOException {
        NodeIdentity self = directory.identity();
        if (self.state() == State.TAKING_OVER) {
            directory.update(self.with(prepare(directory, store) ? State.MEMBER : State.LEFT_OUT, self.origin()));
        }
        IdentityRules.requireIncluded(directory.identity(), directory.root());
    }

    /** Returns whether the node can continue with its data. */
    private static boolean prepare(DataDirectory directory, Store store) throws IOException {
        Incarnation incarnation = Objects.requireNonNull(directory.identity().incarnation());
        Takeover takeover = Objects.requireNonNull(incarnation.takeover());
        if (incarnation.hasSource(directory.identity().nodeId())) {
            append(directory, incarnation, takeover);
            return true;
        }
        // Raft replaces entries that the source lacks, but it cannot roll back what a store has applied.
        long applied = Math.max(store.appliedIndex(), DataFiles.newestSnapshot(DataFiles.snapshots(directory.raft())));
        if (applied > takeover.committedIndex()) {
            LOG.warn(
                    "this node has applied entries of the old cluster after the takeover was decided, so it cannot go on");
        }
        return applied <= takeover.committedIndex();
    }

    /**
     * Appends the new cluster's first entries. The command must come before the configuration, and have a lower term.
     * So a member that can be elected has both: see {@link Incarnation#firstTerm}.
     */
    private static void append(DataDirectory directory, Incarnation incarnation, Takeover takeover) throws IOException {
        RaftMeta.write(directory.raft(), takeover.term(), RaftMeta.NO_VOTE);
        try (SegmentedLog log = SegmentedLog.open(DataFiles.log(directory.raft()), (index, kind, data) -> {})) {
            long next = log.lastIndex() + 1;
            while (next > log.firstIndex()
                    && EntryCodec.read(log, next - 1).id().term() >= incarnation.firstTerm()) {
                next--; // an attempt before a crash has appended it
            }
            // JRaft notifies the state machine of a configuration only by its joint entry. A lone voter elects itself
            // at once only after the final one.
            List<Address> voters = incarnation.members().stream()
                    .filter(member -> takeover.voters().contains(member.id()))
                    .map(Members::raft)
                    .toList();
            log.append(List.of(
                    EntryCodec.proposal(new EntryId(next, incarnation.firstTerm()), command(incarnation, takeover)),
                    EntryCodec.configuration(new EntryId(next + 1, takeover.term()), new Voters(voters, voters)),
                    EntryCodec.configuration(new EntryId(next + 2, takeover.term()), new Voters(voters, List.of()))));
        }
    }

    private static byte[] command(Incarnation incarnation, Takeover takeover) {
        Command command =
                new Command.TakeOver(takeover.bump(), new Membership(0, incarnation.members(), takeover.removed()));
        return ProposalCodec.encode(
                new Proposal(takeover.time().toEpochMilli(), takeover.clusterMillis(), List.of(new Write(command))));
    }
}
