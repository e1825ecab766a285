package io.trivet.server.raft.join;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.Responses;
import io.trivet.server.transport.OldPeerException;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Level;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Keeps this node out of a cluster in which a member runs a release before {@link Level#FLOOR_RELEASE}. Once the cluster has reached the
 * floor, such a member can do no harm, so it stops no other. One from 0.8.0 on exits by itself. One that sends no greeting, such as 0.6.0, is
 * only cut off. Stateless; nothing blocks.
 *
 * @param self the id of this node
 */
public record ReleaseCheck(Scheduler scheduler, String self, PeerTransport transport) {
    /** How often a node that runs checks again, as an old member may start after it. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Fails as {@link #introductions} does. Asks only while the store is below the floor. */
    public CompletableFuture<?> run(Store store, Members members) {
        return store.level() >= Level.FLOOR ? CompletableFuture.completedFuture(null) : introductions(members.list());
    }

    /** Asks the other members to introduce themselves. Fails only with a {@link Refusal}, if one is too old. */
    CompletableFuture<Responses<Member, Introduction>> introductions(List<Member> members) {
        Set<String> old = new ConcurrentSkipListSet<>();
        List<Member> others =
                members.stream().filter(member -> !member.id().equals(self)).toList();
        return Responses.ofAll(
                        others,
                        Deadline.after(TIMEOUT, scheduler),
                        (member, by) -> transport
                                .ask(member.raft(), Question.INTRODUCTION, by)
                                .whenComplete((found, failure) -> {
                                    if (failure != null && Threads.unwrap(failure) instanceof OldPeerException) {
                                        old.add(member.id());
                                    }
                                }))
                .thenApply(found -> {
                    if (!old.isEmpty()
                            && found.received().values().stream().allMatch(other -> other.level() < Level.FLOOR)) {
                        throw refusal(old);
                    }
                    return found;
                });
    }

    private Refusal refusal(Set<String> old) {
        return Reason.OLD_MEMBER.because(
                self + " cannot run beside a release before " + Level.FLOOR_RELEASE + ", as on "
                        + String.join(" and ", old)
                        + ". Either stop all nodes, and then start this release on each. Or, to keep serving,"
                        + " upgrade all nodes to " + Level.FLOOR_RELEASE
                        + " first, and meanwhile start the old release here:"
                        + " this node's data still suits it (" + Installation.file("docs/upgrade.md") + ")");
    }
}
