package io.trivet.server.raft.read;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.raft.leader.LeaderDrain;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.membership.MemberSource;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.VoterReconciler;
import io.trivet.server.raft.node.PlayedNode;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.storage.PlayedLog;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** What a leader knows of its term, its voters and its commit index.  */
final class PlayedLeader implements MemberSource {
    final Leadership leadership = new Leadership(
            SystemScheduler.INSTANCE,
            "n1",
            peer -> null,
            new LeaderConnection(SystemScheduler.INSTANCE),
            ignored -> {});

    Membership members = members("a", "b", "c");
    final PlayedLog log = new PlayedLog();

    final PlayedNode node = new PlayedNode(peers(1).get(0)) {
        @Override
        public CompletableFuture<Void> addVoter(Address member, int margin, long term) {
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Void> removeVoter(Address member) {
            return new CompletableFuture<>();
        }
    };

    final VoterReconciler reconciler = new VoterReconciler(
            SystemScheduler.INSTANCE,
            node,
            this,
            leadership,
            new LeaderDrain(SystemScheduler.INSTANCE),
            (command, deadline) -> CompletableFuture.failedFuture(new AssertionError(command)),
            Runnable::run);

    final Confirmations confirmations = new Confirmations("a", leadership, reconciler, log);

    /** Leads, and has looked who votes. */
    PlayedLeader(long term, long commitIndex) {
        node.leads = true;
        node.voting = peers(1, 2, 3);
        log.term = term;
        log.commitIndex = commitIndex;
        leadership.started(term);
        reconciler.run();
    }

    /** Makes members with these instances the voters; the first is this node. */
    void votes(String... instances) {
        members = members(instances);
        node.voting = peers(IntStream.rangeClosed(1, instances.length).toArray());
        reconciler.countVoters();
    }

    @Override
    public Membership current() {
        return members;
    }

    @Override
    public MemberStatus statusOf(Member member) {
        return MemberStatus.UNREACHABLE;
    }

    static List<Address> peers(int... ports) {
        return Arrays.stream(ports)
                .mapToObj(port -> new Address("127.0.0.1", port))
                .toList();
    }

    /** The members as n1 knows them, which has formed the cluster with others at these addresses. */
    static Members formedWith(List<Address> others, Store empty) throws Exception {
        List<Member> all = new ArrayList<>(members("a").members());
        for (Address other : others) {
            all.add(new Member("at-" + other.port(), "in-" + other.port(), other.toString(), other.toString()));
        }
        return new Members(empty, new Incarnation("f", all, null, 0), "a", ConfigLoader.load(null, List.of()));
    }

    /** The first is at port 1, and so on. */
    static Membership members(String... instances) {
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= instances.length; i++) {
            members.add(new Member("n" + i, instances[i - 1], "127.0.0.1:" + i, "127.0.0.1:100" + i));
        }
        return new Membership(7, members, List.of());
    }
}
