package io.trivet.server.raft.peer;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.tls.CertificateNames;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a certificate names a member's ID or Raft host, where {@link NodeConfig.Tls#members} demands that. Thread-safe; nothing
 * blocks.
 *
 * <p>A wrong refusal partitions the cluster, and a node that has missed the addition of its leader cannot learn of it from the log. So
 * members are those of the configuration, those of this node's own list, Raft's voters, and those in a newer list of another member. An
 * unknown certificate makes the node ask the members that it knows for their lists. Its owner tries again.
 */
final class MemberNames {
    private static final Logger LOG = LoggerFactory.getLogger(MemberNames.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The least time between the starts of two polls. A stranger can cause no more. */
    static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final int MAX_LOGGED = 1000;

    private final Scheduler scheduler;
    private final NodeConfig config;
    private final Supplier<NodeIdentity> directory;
    private final BiFunction<Address, Deadline, CompletableFuture<Membership>> lists;
    private final boolean isOn;

    private volatile @Nullable Supplier<Membership> own;
    private volatile Supplier<List<Address>> voters = List::of;

    /** The last list of each member that was asked. */
    private final Map<Address, Membership> reported = new ConcurrentHashMap<>();

    /** The IDs of all members that were ever listed. Raft knows only addresses, and needs a voter for a while after its removal. */
    private final Map<Address, String> ids = new ConcurrentHashMap<>();

    private final Set<String> logged = ConcurrentHashMap.newKeySet();
    private CompletableFuture<?> poll = CompletableFuture.completedFuture(null);
    private @Nullable Deadline nextPoll;

    private record Name(String id, Address raft) {}

    /** @param lists asks a member for its list */
    MemberNames(
            Scheduler scheduler,
            NodeConfig config,
            Supplier<NodeIdentity> directory,
            BiFunction<Address, Deadline, CompletableFuture<Membership>> lists) {
        this.scheduler = scheduler;
        this.config = config;
        this.directory = directory;
        this.lists = lists;
        NodeConfig.Tls tls = config.raft().tls();
        isOn = tls != null && !tls.members().isEmpty() && !tls.isOptional(); // plaintext needs no name either
    }

    /** From now on the cluster's list of members replaces its founders. */
    void admitted(Supplier<Membership> members) {
        own = members;
    }

    /** See {@link MemberNetwork#includeVoters}. */
    void includeVoters(Supplier<List<Address>> addresses) {
        voters = addresses;
    }

    /**
     * Checks the node that this one has connected to. The address itself is a member's, or this node would not have tried it.
     *
     * @throws IOException when it is not known as a member
     */
    void checkCallee(Address to, CertificateNames certificate) throws IOException {
        if (!isMember(certificate) && !certificate.identifies(ids.getOrDefault(to, ""), to)) {
            inquire("sends nothing to " + to, certificate);
            throw new IOException(certificate.notOfMember());
        }
    }

    /** Starts to check a node that has connected to this one. */
    Inbound accepted(String host, CertificateNames certificate) {
        Inbound caller = new Inbound(certificate);
        if (!caller.isMember) {
            inquire("does not treat " + host + " as a member", certificate);
        }
        return caller;
    }

    /** The node at the other end of an incoming connection. Once it is a member, it stays one. Used by the connection's I/O thread. */
    final class Inbound {
        private final CertificateNames certificate;
        private boolean isMember;

        private Inbound(CertificateNames certificate) {
            this.certificate = certificate;
            isMember = isMember(certificate);
        }

        /**
         * Why a request is refused; empty if it is not. Others may ask who the members are: that is how a node learns that it has to be
         * added, or was removed.
         */
        String refusal(Object request) {
            if (isMember
                    || (request instanceof PeerRequest asked && asked.kind().isOpenToOutsiders())) {
                return "";
            }
            isMember = isMember(certificate);
            if (isMember) {
                return "";
            }
            poll();
            return config.nodeId() + " does not take this node for a member: " + certificate.notOfMember();
        }
    }

    private boolean isMember(CertificateNames certificate) {
        return !isOn
                || listed().stream().anyMatch(member -> certificate.identifies(member.id(), member.raft()))
                || voters.get().stream().anyMatch(voter -> certificate.identifies(ids.getOrDefault(voter, ""), voter));
    }

    private List<Name> listed() {
        Supplier<Membership> admitted = own;
        Incarnation incarnation = directory.get().incarnation();
        List<Member> founders = incarnation == null ? List.of() : incarnation.members();
        Membership known = admitted == null ? new Membership(0, founders, List.of()) : admitted.get();
        Stream<Member> ofLists = Stream.concat(Stream.of(known), reported.values().stream())
                .filter(list -> list.index() >= known.index())
                .flatMap(list -> list.members().stream());
        List<Name> names = Stream.concat(
                        config.members().stream().map(member -> new Name(member.id(), member.raft())),
                        ofLists.map(member -> new Name(member.id(), Address.parse(member.raft()))))
                .distinct()
                .toList();
        founders.forEach(founder -> ids.putIfAbsent(Address.parse(founder.raft()), founder.id()));
        names.forEach(name -> ids.put(name.raft(), name.id()));
        return names;
    }

    /** Asks the members about a certificate, and warns once if none of them knows it. */
    private void inquire(String consequence, CertificateNames certificate) {
        poll().thenRun(() -> {
            String line = config.nodeId() + " " + consequence + ": " + certificate.notOfMember();
            if (!isMember(certificate) && logged.size() < MAX_LOGGED && logged.add(line)) {
                LOG.warn("{}. If the cluster has that member, list it under members here, and restart this node", line);
            }
        });
    }

    /** Starts a poll, unless one runs or has just run. Returns the latest one, which never fails. */
    private CompletableFuture<?> poll() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        synchronized (this) {
            if (!poll.isDone() || (nextPoll != null && !nextPoll.hasPassed())) {
                return poll;
            }
            poll = started;
            nextPoll = Deadline.after(POLL_INTERVAL, scheduler);
        }
        CompletableFuture.completedFuture(null)
                .thenCompose(ignored -> askMembers())
                .whenComplete((ignored, failure) -> started.complete(null));
        return started;
    }

    /** Each list counts as soon as it arrives, since other members may be down. */
    private CompletableFuture<Void> askMembers() {
        Deadline deadline = Deadline.after(TIMEOUT, scheduler);
        return CompletableFuture.allOf(Stream.concat(listed().stream().map(Name::raft), voters.get().stream())
                .filter(member -> !member.equals(config.self().raft()))
                .distinct()
                .map(member -> lists.apply(member, deadline).thenAccept(list -> reported.put(member, list)))
                .toArray(CompletableFuture<?>[]::new));
    }
}
