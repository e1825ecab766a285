package io.trivet.server.raft.identity;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.transport.WrongPeerException;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a connection joins the right two nodes, and logs each mismatch once. Thread-safe; nothing blocks. */
public final class IdentityCheck {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityCheck.class);

    private static final int MAX_LOGGED = 1000;
    private static final int MAX_LINE = 1000;

    private final NodeConfig config;
    private final Supplier<NodeIdentity> directory;
    private volatile Supplier<Membership> members = () -> Membership.NONE;

    /** The lines that were logged, each with the intended address. */
    private final Map<String, String> logged = new ConcurrentHashMap<>();

    /** @param directory the current identity of this node's data directory */
    public IdentityCheck(NodeConfig config, Supplier<NodeIdentity> directory) {
        this.config = config;
        this.directory = directory;
    }

    /** From now on the cluster's list of members takes precedence over that of the configuration. */
    public void admitted(Supplier<Membership> known) {
        members = known;
    }

    public Identity own() {
        return Identity.of(directory.get(), config.self().raft().toString());
    }

    // The side that connects

    public Greeting greeting(Address to) {
        Stream<String> configured = config.members().stream()
                .filter(member -> member.raft().equals(to))
                .map(NodeConfig.Member::id);
        String id = Stream.concat(at(to.toString()).map(Member::id), configured)
                .findFirst()
                .orElse("");
        return new Greeting(own(), to.toString(), id);
    }

    /**
     * Returns whether the node that has responded belongs to this node's cluster incarnation. Others must be reachable
     * too, to form or join a cluster and to learn of a takeover. They refuse all other requests.
     *
     * @throws WrongPeerException when it is not the intended node
     */
    public boolean verify(Greeting sent, Identity found) {
        Identity own = own();
        boolean isOfIncarnation =
                !own.incarnation().isEmpty() && own.incarnation().equals(found.incarnation());
        if (!own.cluster().equals(found.cluster())) {
            throw refused(sent, "this node belongs to another cluster, " + found.cluster());
        } else if (isReplaced(sent, found)) {
            throw mismatch(sent, "the address leads to " + found.id() + " with a data directory that was removed", "");
        } else if (!sent.isFor(found)) {
            throw mismatch(
                    sent,
                    "the address leads to " + found.id() + ", whose address is " + found.raft(),
                    isOfIncarnation ? found.id() : "");
        }
        if (isOfIncarnation) {
            logged.values().removeIf(sent.raft()::equals);
        }
        return isOfIncarnation;
    }

    /**
     * Whether the cluster has removed a node, and has another member at the address. An instance that is merely unknown proves nothing: it
     * may be newer than this node's list.
     */
    public boolean isReplaced(Greeting sent, Identity found) {
        return members.get().removed().contains(found.instance())
                && at(sent.raft()).findAny().isPresent();
    }

    private Stream<Member> at(String raft) {
        return members.get().members().stream().filter(member -> member.raft().equals(raft));
    }

    /** The failure for a node that has refused the greeting. */
    public WrongPeerException refused(Greeting sent, String reason) {
        return mismatch(sent, "it says: " + reason, "");
    }

    private WrongPeerException mismatch(Greeting sent, String why, String member) {
        return new WrongPeerException(logOnce(sent.raft(), "cannot connect to " + sent.raft() + ": " + why), member);
    }

    // The side that listens

    /**
     * Whether a greeting is intended for this node. The sender need not be a member: it may want to join, or to learn
     * of its removal.
     */
    public boolean accepts(Greeting greeting) {
        Identity own = own();
        Identity sender = greeting.sender();
        if (greeting.isFor(own)) {
            return true;
        } else if (sender.cluster().equals(own.cluster())) {
            logOnce(
                    greeting.raft(),
                    "closed a connection of " + sender.raft() + ": it is meant for " + greeting.raft()
                            + ", and has reached " + config.nodeId());
        } else {
            logOnce(
                    greeting.raft(),
                    "a node of cluster " + sender.cluster() + " takes this one, which is of cluster " + own.cluster()
                            + ", for a member: one of the two has a wrong cluster_id, or a wrong address");
        }
        return false;
    }

    /** Returns the text as one line. It is logged again only after the right node has responded at the address. */
    private String logOnce(String address, String text) {
        String line = text.substring(0, Math.min(text.length(), MAX_LINE)).replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
        if (logged.size() < MAX_LOGGED && logged.putIfAbsent(line, address) == null) {
            LOG.warn(line);
        }
        return line;
    }
}
