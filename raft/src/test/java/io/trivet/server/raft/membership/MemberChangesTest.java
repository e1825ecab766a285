package io.trivet.server.raft.membership;

import static io.trivet.server.raft.membership.PlayedMembers.assertOutcome;
import static io.trivet.server.raft.membership.PlayedMembers.member;
import static io.trivet.server.raft.membership.PlayedMembers.newcomer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.Settings;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which changes the leader allows, and what they leave in the log. */
class MemberChangesTest {

    @TempDir
    private Path directory;

    @AutoClose
    private PlayedMembers cluster;

    private void form(int size) throws ConfigException {
        cluster = new PlayedMembers(directory, size, Level.NEWEST);
    }

    private CompletableFuture<Void> add(Member member) {
        return cluster.changes.add(member, cluster.deadline());
    }

    private CompletableFuture<Void> remove(String id) {
        return cluster.changes.remove(id, cluster.deadline());
    }

    private CompletableFuture<Void> observe(String id, boolean observes) {
        return cluster.changes.observe(id, observes, cluster.deadline());
    }

    private CompletableFuture<Void> join(String id, String instance, int level) {
        return cluster.changes.join(newcomer(id, instance, level, false), cluster.deadline());
    }

    @Test
    void when_aMemberIsAdded_then_itHasNoInstanceUntilItJoins_andOtherChangesWaitForItsVote() throws Exception {
        form(3);
        assertOutcome("done", add(member(4)));
        assertEquals(member(4).joined(""), cluster.current().member("n4"));
        assertOutcome("change_under_way: n4", add(member(5)));
        assertOutcome("change_under_way: n4", remove("n2"));
        assertOutcome("change_under_way: n4", observe("n2", true));
        assertOutcome("change_under_way: n4", cluster.changes.vacate(member(2), () -> {}, cluster.deadline()));

        assertOutcome("node_too_old", join("n4", "i4", Level.NEWEST - 1));
        assertOutcome("Missing", join("n5", "i5", Level.NEWEST));
        assertOutcome("done", join("n4", "i4", Level.NEWEST));
        assertOutcome("done", join("n4", "i4", Level.NEWEST));
        assertOutcome("member_exists", join("n4", "another", Level.NEWEST));
        assertOutcome("change_under_way: n4", add(member(5)));

        cluster.voters.run();
        assertOutcome("done", add(member(5)));
        assertOutcome("done", observe("n5", true));
        assertOutcome("done", observe("n5", false));
        assertOutcome("done", remove("n5"));
        assertEquals(List.of(), cluster.current().removed());
    }

    /** Once the address has another member, nobody connects to the old one, whose vote the joint configuration needs. */
    @Test
    void when_aRemovedVoterIsInAJointConfiguration_then_itsAddressIsNotAddedAgainYet() throws Exception {
        form(2);
        List<NodeConfig.Address> both = cluster.node.voting;
        assertOutcome("done", remove("n2"));
        cluster.node.votingBefore = both;
        assertOutcome("change_under_way: a member is just losing its vote", add(member(2)));
        cluster.node.votingBefore = List.of();
        assertOutcome("done", add(member(2)));
    }

    @Test
    void when_aNameOrAnAddressIsTaken_then_noMemberIsAdded() throws Exception {
        form(3);
        assertOutcome("member_exists", add(new Member("n2", "", "new:1", "new:2")));
        assertOutcome("address_taken", add(new Member("n4", "", "host2:1", "new:2")));
        assertOutcome("address_taken", add(new Member("n4", "", "new:1", "host2:2")));
    }

    @Test
    void when_theClusterIsFull_then_itTakesNoMoreOfThatKind() throws Exception {
        form(Settings.MAX_MEMBERS);
        assertOutcome("too_many_members: a cluster has at most 9 members", add(member(10)));
        for (int i = 0; i < Settings.MAX_OBSERVERS; i++) {
            assertOutcome("done", add(member(10 + i).observing(true)));
        }

        assertOutcome(
                "too_many_members: a cluster has at most 30 observers",
                add(member(99).observing(true)));
        assertOutcome("too_many_members", observe("n2", true));
        assertOutcome("too_many_members", observe("n10", false));
        assertOutcome("done", observe("n10", true));
    }

    /** The last members are down. The change concerns n2, or a new one. */
    @ParameterizedTest
    @CsvSource({
        "3, 1, add, true",
        "3, 2, add, false",
        "4, 2, add, true",
        "3, 1, add observer, true",
        "4, 2, add observer, false",
        "4, 1, remove, true",
        "3, 1, remove, false",
        "2, 1, remove, true",
        "4, 1, demote, true",
        "3, 1, demote, false",
        "3, 1, vacate, true",
        "4, 2, vacate, false"
    })
    void when_votersAreDown_then_aChangeMustLeaveAQuorum(int size, int down, String change, boolean isAllowed)
            throws Exception {
        form(size);
        IntStream.range(0, down).forEach(i -> cluster.down.add("n" + (size - i)));
        Membership before = cluster.current();

        assertOutcome(
                isAllowed ? "done" : "quorum_at_risk",
                switch (change) {
                    case "add" -> add(member(9));
                    case "add observer" -> add(member(9).observing(true));
                    case "remove" -> remove("n2");
                    case "demote" -> observe("n2", true);
                    default -> cluster.changes.vacate(member(2), () -> {}, cluster.deadline());
                });
        assertEquals(isAllowed, !cluster.current().equals(before));
    }

    @Test
    void when_aChangeWouldCostTheQuorum_then_theRefusalCountsTheVoters() throws Exception {
        form(3);
        cluster.down.addAll(List.of("n2", "n3"));
        assertOutcome("quorum_at_risk: of the 4 members there would be, only 2 respond", add(member(4)));
    }

    @Test
    void when_anObserverIsPromoted_then_itCountsAsAVoterThatResponds() throws Exception {
        form(3);
        assertOutcome("done", observe("n3", true));
        assertEquals(2, cluster.node.voting.size());
        cluster.down.add("n2");

        assertOutcome("done", observe("n3", false));
        assertEquals(3, cluster.node.voting.size());
    }

    @Test
    void when_aMemberIsRemoved_then_itsVoteIsTaken_andItsInstanceNeverJoinsAgain() throws Exception {
        form(3);
        assertOutcome("Missing", remove("n9"));
        assertOutcome("done", remove("n3"));
        assertEquals(2, cluster.node.voting.size());

        assertOutcome("done", add(member(3)));
        assertOutcome("member_exists", join("n3", "i3", Level.NEWEST));
    }

    @Test
    void when_anInstanceIsVacated_then_theNextJoinsOnlyOnceTheVoteIsTaken() throws Exception {
        form(3);
        assertOutcome(
                "change_under_way", cluster.changes.vacate(member(3).joined("older"), () -> {}, cluster.deadline()));
        assertOutcome("done", cluster.changes.vacate(member(3), () -> {}, cluster.deadline()));
        assertEquals(List.of("i3"), cluster.current().removed());
        assertOutcome("change_under_way", join("n3", "next", Level.NEWEST));
        assertOutcome("change_under_way: n3", remove("n2"));

        cluster.voters.run();
        assertOutcome("done", join("n3", "next", Level.NEWEST));
        assertEquals(member(3).joined("next"), cluster.current().member("n3"));
    }

    @Test
    void when_aMemberIsStillLosingItsVote_then_onlyItsOwnChangeIsRepeated() throws Exception {
        form(3);
        cluster.list(List.of(member(1), member(2), member(3).observing(true)));

        assertOutcome("change_under_way: a member is just losing", observe("n1", false));
        assertOutcome("done", observe("n3", true));
        assertOutcome("done", observe("n1", false));
    }

    @Test
    void when_anAddressForClientsChanges_then_nothingElseDoes() throws Exception {
        form(3);
        assertOutcome("done", observe("n3", true));
        assertOutcome("address_taken", cluster.changes.update("n3", "host2:2", cluster.deadline()));
        assertOutcome("address_taken", cluster.changes.update("n3", "host3:1", cluster.deadline()));
        assertOutcome("done", cluster.changes.update("n3", "new:2", cluster.deadline()));
        assertOutcome("done", cluster.changes.update("n3", "new:2", cluster.deadline()));

        assertEquals(
                List.of(member(1), member(2), new Member("n3", "i3", "host3:1", "new:2", true)),
                cluster.current().members());
    }

    @Test
    void when_anotherChangeComesFirst_then_thisOneHasNoEffect() throws Exception {
        form(3);
        cluster.beforeEntry = () -> cluster.list(cluster.current().members());

        assertOutcome("change_under_way: another change came first", remove("n3"));
        assertEquals(3, cluster.node.voting.size());
    }

    @Test
    void when_theLeaderDoesNotKnowTheMembersOrTheLevel_then_itChangesNothing() throws Exception {
        cluster = new PlayedMembers(directory, 3, Level.OLDEST);
        assertOutcome("Unavailable", remove("n3"));

        cluster.level.check();
        assertOutcome("change_under_way: the cluster is just being formed", remove("n3"));

        cluster.voters.run();
        assertOutcome("done", remove("n3"));

        cluster.leadership.stopped(Leadership.End.LOSS, "another leads");
        assertOutcome("Unavailable", remove("n2"));
    }

    @Test
    void when_theStoreHasNotReachedThisNodesAdmission_then_itHasNoData() throws Exception {
        form(3);
        NodeConfig config = ConfigLoader.load(null, List.of());
        Members added = new Members(cluster.store, cluster.members.incarnation(), "i4", config);
        assertTrue(cluster.members.hasData());
        add(member(4));
        assertFalse(added.hasData());

        join("n4", "i4", Level.NEWEST);
        assertTrue(added.hasData());
        remove("n4");
        assertTrue(new Members(cluster.store, cluster.members.incarnation(), "i4", config).hasData());
    }
}
