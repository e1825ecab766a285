package io.trivet.server.raft.belonging;

import io.trivet.server.directory.Incarnation;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.statemachine.command.Member;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node still belongs to its cluster incarnation. A node leaves for good, so it leaves only on proof. Pure functions.
 *
 * @param own the cluster incarnation of this node
 * @param instance identifies its data directory
 * @param removed the instances that it knows as removed
 */
public record BelongingRules(Incarnation own, String instance, List<String> removed) {

    /**
     * A takeover comes first: a node that it has left out may have the only copy of some writes, and must say so.
     *
     * <p>A confirmed removal shows that the committed configuration lacks this node. No later one has it either, because a leader ends a
     * catch-up before it appends the removal ({@code VoterReconciler}).
     */
    public BelongingVerdict decide(Collection<BelongingReport> reports) {
        Incarnation successor = successor(reports);
        if (successor != null) {
            return new BelongingVerdict.TakenOver(successor);
        }
        for (BelongingReport report : reports) {
            Introduction introduction = report.introduction();
            if (introduction != null && introduction.confirmsRemoval(own, instance)) {
                return new BelongingVerdict.Removed(introduction.membership());
            }
        }
        return new BelongingVerdict.Stays();
    }

    /**
     * The incarnation that has taken over; null if no claim counts. Only members have a say: a node that the cluster has removed may take
     * over by itself, as in a drill.
     */
    public @Nullable Incarnation successor(Collection<BelongingReport> reports) {
        Set<String> outsiders = removedInstances(reports);
        for (BelongingReport report : reports) {
            Incarnation claimed = report.presence().successorOf(own, instance);
            if (claimed != null
                    && report.from().hasJoined()
                    && !outsiders.contains(report.presence().identity().instance())
                    && !claimed.members().stream().map(Member::instance).allMatch(outsiders::contains)) {
                return claimed;
            }
        }
        return null;
    }

    /**
     * The instances that this incarnation has removed, of which this node may have missed some. The list of a successor does not count, as
     * it also has those that were left out.
     */
    public Set<String> removedInstances(Collection<BelongingReport> reports) {
        Set<String> all = new HashSet<>(removed);
        reports.stream()
                .map(BelongingReport::presence)
                .filter(presence -> presence.identity().isOf(own))
                .forEach(presence -> all.addAll(presence.removed()));
        return all;
    }
}
