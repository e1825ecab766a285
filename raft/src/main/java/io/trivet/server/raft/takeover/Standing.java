package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.folder.DataDirectory;
import io.trivet.server.folder.IdentityRules;
import io.trivet.server.folder.Incarnation;
import io.trivet.server.folder.NodeIdentity;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Question;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a node that is repairing itself is still a member, as it has no store and no Raft to learn that
 * from. Only a removal that a quorum has confirmed may be recorded in the data directory. Used by one thread, which it
 * blocks; any thread may call {@link #wasRemoved}.
 */
public final class Standing {
    private final Scheduler scheduler;
    private final DataDirectory directory;
    private final Incarnation own;
    private final PeerTransport transport;
    private final List<Address> asked;
    private final List<Address> witnesses;
    private final Set<String> removed = ConcurrentHashMap.newKeySet();
    private @Nullable Incarnation successor;

    /**
     * @param asked the other members, and nodes that may be members
     * @param witnesses the nodes among them that are trusted when they claim a takeover; see {@link Witnesses}
     */
    public Standing(
            Scheduler scheduler,
            DataDirectory directory,
            PeerTransport transport,
            List<Address> asked,
            List<Address> witnesses) {
        this.scheduler = scheduler;
        this.directory = directory;
        this.own = Objects.requireNonNull(directory.identity().incarnation());
        this.transport = transport;
        this.asked = asked;
        this.witnesses = witnesses;
    }

    /**
     * Asks the others. Blocks for seconds while one is silent.
     *
     * @throws Refusal when a quorum confirms that this node was removed, which is recorded in its data directory
     */
    public void ask() throws IOException {
        Deadline deadline = Deadline.after(TakeoverCalls.TIMEOUT, scheduler);
        Map<Address, Presence> responses =
                transport.askAll(asked, Presence.QUESTION, deadline).join().received();
        Map<Member, Presence> claims = new HashMap<>();
        for (Map.Entry<Address, Presence> response : responses.entrySet()) {
            Address from = response.getKey();
            Presence presence = response.getValue();
            if (presence.identity().isOf(own)) {
                removed.addAll(presence.removed());
                if (presence.removed().contains(directory.identity().instance())) {
                    confirmRemoval(from);
                }
            } else if (witnesses.contains(from)) {
                claims.put(new Member(from.toString(), "", from.toString(), from.toString()), presence);
            }
        }
        Membership known = new Membership(0, List.of(), List.copyOf(removed));
        successor = new Witnesses(own, directory.identity().instance(), known).successor(claims);
    }

    private void confirmRemoval(Address witness) throws IOException {
        NodeIdentity self = directory.identity();
        boolean isProved = transport
                .ask(witness, Question.INTRODUCTION, Deadline.after(TakeoverCalls.TIMEOUT, scheduler))
                .thenApply(introduction -> introduction.provesRemoval(own, self.instance()))
                .exceptionally(failure -> false)
                .join();
        if (isProved) {
            directory.leave(self.with(NodeIdentity.State.REMOVED, self.origin()));
            throw IdentityRules.removed(self);
        }
    }

    /** Whether a member has reported the removal of an instance. */
    public boolean wasRemoved(String instance) {
        return removed.contains(instance);
    }

    /**
     * Whether others have taken over, and count on this node. A takeover is not recorded in the data directory: without
     * its store, the node may trust a member that was removed. So each start asks again.
     *
     * @throws Refusal when they have taken over without it
     */
    public boolean hasMissedTakeover() {
        NodeIdentity self = directory.identity();
        if (successor != null && !successor.hasFounder(self.instance())) {
            throw IdentityRules.leftOut(self.admitted(successor), directory.root());
        }
        return successor != null;
    }
}
