package io.trivet.server.raft.join;

import static io.trivet.server.raft.membership.PlayedMembers.member;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.AgeBump;
import io.trivet.server.directory.Fence;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.raft.join.FormingOrder.Holder;
import io.trivet.server.raft.join.JoinRules.Step;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.server.raft.peer.Responses;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What a node without a cluster does next. It is one of n1, n2 and n3, and has the instance "new". */
class JoinRulesTest {

    private static final Incarnation FORMED = new Incarnation("f", List.of(member(1), member(2), member(3)), null, 0);
    private static final Member VACANT = member(1).joined("");
    private static final Member MOVED = new Member("n1", "", "host9:1", "host9:2");

    private static final String ROOT_TOKEN = "auth.root_token=the-root-token-of-this-test";

    private final List<String> settings = new ArrayList<>();
    private NodeIdentity self = empty("n1", "new");
    private Holder order = Holder.THIS_NODE;

    @TempDir
    private Path directory;

    private static NodeIdentity empty(String id, String instance) {
        return new NodeIdentity(id, "c", instance, NodeIdentity.EMPTY, State.NEW, null, Fence.NONE, null);
    }

    private NodeConfig config(int size, String... more) throws Exception {
        String members = IntStream.rangeClosed(1, size)
                .mapToObj(i -> String.format(Locale.ROOT, "{id: n%d, raft: 'host%<d:1', http: 'host%<d:2'}", i))
                .collect(Collectors.joining(", "));
        Path file = Files.writeString(
                directory.resolve("node.yaml"), "node_id: " + self.nodeId() + "\nmembers: [" + members + "]");
        return ConfigLoader.load(
                file, Stream.concat(settings.stream(), Stream.of(more)).toList());
    }

    /** @param others the responses of the other two in their order; null for none */
    private Step next(Introduction... others) throws Exception {
        NodeConfig config = config(3);
        Map<NodeConfig.Member, Introduction> received = new LinkedHashMap<>();
        Map<NodeConfig.Member, String> failures = new LinkedHashMap<>();
        Iterator<Introduction> responses = Arrays.asList(others).iterator();
        for (NodeConfig.Member member : config.members()) {
            if (!member.id().equals(self.nodeId())) {
                Introduction response = responses.hasNext() ? responses.next() : null;
                if (response == null) {
                    failures.put(member, member.id() + " is silent");
                } else {
                    received.put(member, response);
                }
            }
        }
        return new JoinRules(config, self, directory).next(new Responses<>(received, failures), order, "fresh");
    }

    private static Introduction running(long index, Member first, int level, boolean isConfirmed, String leader) {
        Membership members = new Membership(index, List.of(first, member(2), member(3), member(4)), List.of("removed"));
        return new Introduction(
                empty("n2", "i2").admitted(FORMED), members, level, isConfirmed, 7, leader, false, false);
    }

    private static Introduction running(Member first, boolean isConfirmed) {
        return running(5, first, Level.NEWEST, isConfirmed, "n2");
    }

    private Introduction founder(String id, String... more) throws Exception {
        return ClusterJoin.newcomer(config(3, more), empty(id, "of " + id), Holder.ANOTHER_NODE);
    }

    private static void assertWaits(String words, Step step) {
        assertEquals(new Step(null, List.of(), false, step.doing()), step);
        assertTrue(step.doing().contains(words), step::doing);
    }

    private static String assertRefused(Reason reason, Executable start) {
        Refusal refusal = assertThrows(Refusal.class, start);
        assertEquals(reason, refusal.reason(), refusal::getMessage);
        return refusal.getMessage();
    }

    @Test
    void when_allAreNew_then_theFirstFormsTheCluster() throws Exception {
        List<Member> founders = List.of(
                member(1).joined("new"), member(2).joined("of n2"), member(3).joined("of n3"));
        assertEquals(
                Step.done(
                        self.admitted(new Incarnation("fresh", founders, null, 0)),
                        "forms the cluster trivet with n2 and n3"),
                next(founder("n2"), founder("n3")));

        self = empty("n2", "new");
        assertWaits("waits for n1 to form", next(founder("n1"), founder("n3")));
    }

    @Test
    void when_oneFounderIsMissingOrDiffers_then_noClusterForms() throws Exception {
        assertWaits("waits for n3: a cluster is formed by all", next(founder("n2")));
        assertWaits("at host3:1 there is n2", next(founder("n2"), founder("n2")));
        assertWaits(
                "waits for n3, which has cluster.form off", next(founder("n2"), founder("n3", "cluster.form=false")));
        assertWaits(
                "lists other members", next(founder("n2"), ClusterJoin.newcomer(config(4), empty("n3", "x"), order)));

        settings.add("cluster.form=false");
        assertWaits("all members have empty data directories", next(founder("n2"), founder("n3")));
        assertWaits("waits for n3: its data directory is empty", next(founder("n2")));
    }

    @Test
    void when_anObserverIsListed_then_theVotersFormTheClusterWithoutIt_ifAllAgree() throws Exception {
        Introduction listsThreeVoters = founder("n2");
        settings.add("members[2].observer=true");
        assertEquals("n1, n2", next(founder("n2")).admitted().incarnation().names());
        assertEquals(
                "n1, n2",
                next(founder("n2"), founder("n3")).admitted().incarnation().names());
        assertWaits("n3 is listed there only", next(listsThreeVoters));
        assertWaits("waits for a quorum", next(founder("n2"), running(member(1), false)));
    }

    @Test
    void when_theNodeIsListedAsAnObserver_then_itFormsNoCluster() throws Exception {
        settings.add("members[0].observer=true");
        assertWaits("waits for the voters", next(founder("n2"), founder("n3")));
        assertEquals(
                List.of(),
                ClusterJoin.newcomer(config(3), self, order).membership().members());
    }

    @Test
    void when_emptyNodesOfANetworkHaveNoOrder_then_theyWaitForInit_andLetNoOtherFormWithThem() throws Exception {
        order = Holder.NONE;
        assertWaits("waits for trivet init: all members have empty", next(founder("n2"), founder("n3")));
        assertWaits("needs all members, and then trivet init", next(founder("n2")));

        Introduction unordered = ClusterJoin.newcomer(config(3), empty("n3", "x"), Holder.NONE);
        settings.add("cluster.form=true");
        assertWaits("has not seen trivet init yet", next(founder("n2"), unordered));
        assertNotNull(next(founder("n2"), founder("n3")).admitted());
    }

    @Test
    void when_aNodeFollowsTheOrderOfAnother_then_itDoesNotPassItOn() throws Exception {
        assertTrue(ClusterJoin.newcomer(config(3), self, Holder.THIS_NODE).hasFormingOrder());
        assertFalse(founder("n2").hasFormingOrder());
    }

    @Test
    void when_onlySomeNodesHaveARootToken_then_theyFollowNoOrderOfTheOthers() throws Exception {
        NodeConfig open = config(3);
        NodeConfig closed = config(3, ROOT_TOKEN);
        Introduction fromAnyClient = ClusterJoin.newcomer(open, empty("n2", "x"), Holder.THIS_NODE);
        Introduction fromRoot = ClusterJoin.newcomer(closed, empty("n2", "x"), Holder.THIS_NODE);
        assertTrue(JoinRules.followsOrder(open, fromAnyClient));
        assertTrue(JoinRules.followsOrder(closed, fromRoot));
        assertFalse(JoinRules.followsOrder(closed, fromAnyClient));
        assertFalse(JoinRules.followsOrder(open, founder("n2")));

        Introduction unordered = ClusterJoin.newcomer(closed, empty("n3", "y"), Holder.NONE);
        assertWaits("which has a root token, unlike this node", next(founder("n2"), unordered));
        settings.add(ROOT_TOKEN);
        assertWaits("has not seen trivet init yet", next(founder("n2"), unordered));
    }

    @Test
    void when_foundersWereRestored_then_aClockThatGivesTheBackupsAgeChoosesTheFirstRevision() throws Exception {
        AgeBump fromTheFuture = new AgeBump(7, Instant.now().plus(Duration.ofDays(1)), 0, Instant.now());
        AgeBump fromThePast = new AgeBump(7, Instant.now().minus(Duration.ofDays(1)), 0, Instant.now());
        self = self.with(State.NEW, "backup:one").with(fromTheFuture);
        Introduction second = restored("n2", fromTheFuture);
        assertWaits("cannot tell the age of the backup", next(second, restored("n3", fromTheFuture)));

        Introduction third = restored("n3", fromThePast);
        assertEquals(
                AgeBump.firstRevision(List.of(third.identity().bump())).orElseThrow(),
                next(second, third).admitted().incarnation().firstRevision());
    }

    private Introduction restored(String id, AgeBump bump) throws Exception {
        return ClusterJoin.newcomer(
                config(3), empty(id, "of " + id).with(State.NEW, "backup:one").with(bump), order);
    }

    @Test
    void when_foundersWereRestored_then_allMustHaveTheSameBackup_andNeedNoSetting() throws Exception {
        settings.add("cluster.form=false");
        order = Holder.NONE;
        Introduction second = ClusterJoin.newcomer(config(3), empty("n2", "x").with(State.NEW, "backup:one"), order);
        Introduction third = ClusterJoin.newcomer(config(3), empty("n3", "y").with(State.NEW, "backup:one"), order);
        assertTrue(assertRefused(Reason.WRONG_RESTORE, () -> next(second)).contains("this node is empty"));

        self = self.with(State.NEW, "backup:one");
        assertNotNull(next(second, third).admitted());
        assertWaits("waits for n3, whose data directory is empty", next(second, founder("n3")));
        assertRefused(Reason.WRONG_RESTORE, () -> next(running(VACANT, true)));

        self = self.with(State.NEW, "backup:two");
        assertTrue(
                assertRefused(Reason.WRONG_RESTORE, () -> next(second, third)).contains("different backups"));
    }

    @Test
    void when_theClusterListsThisInstance_then_itIsAdmitted_withAFenceUnlessItIsAFounder() throws Exception {
        assertEquals(
                self.admitted(FORMED, new Fence(5, 7)),
                next(running(member(1).joined("new"), false)).admitted());

        self = empty("n1", "i1");
        assertEquals(
                self.admitted(FORMED),
                next(running(0, VACANT, Level.OLDEST, false, "")).admitted());
    }

    @Test
    void when_theNodeWasAdded_then_itAsksAllMembersToAcceptIt() throws Exception {
        List<Address> all = Stream.of(2, 3, 4).map(i -> Members.raft(member(i))).toList();
        assertEquals(new Step(null, all, false, "joins the cluster of n2"), next(running(VACANT, false)));

        assertWaits(
                "member add n1 --raft host1:1 --http host1:2 --endpoint http://host2:2",
                next(running(member(5), true)));
        assertWaits("waits for a quorum: n1 was added at host9:1", next(running(MOVED, false)));
        assertRefused(Reason.OTHER_ADDRESS, () -> next(running(MOVED, true)));
        assertEquals(
                all,
                next(running(0, MOVED, Level.NEWEST, true, "")).accepters(),
                "that is only a configuration's list");
    }

    @Test
    void when_theClusterKnowsAnotherInstance_then_onlyAQuorumProvesThatItWasLost() throws Exception {
        assertWaits("waits for a quorum", next(running(member(1), false)));
        assertWaits("follows an earlier process of n1", next(running(5, member(1), Level.NEWEST, false, "n1")));
        assertRefused(Reason.LOST_DIRECTORY, () -> next(running(member(1), false), running(member(1), true)));

        settings.add("cluster.rejoin=true");
        Introduction confirmed = running(member(1), true);
        assertTrue(next(confirmed).rejoins());
        assertEquals(
                "has an empty data directory, and rejoins the cluster of n2",
                next(confirmed).doing());
    }

    @Test
    void when_theClusterIsTooNew_orHasRemovedThisInstance_then_theNodeIsRefused() {
        assertRefused(Reason.OTHER_FORMAT, () -> next(running(5, VACANT, Level.NEWEST + 1, true, "")));

        self = empty("n1", "removed");
        assertRefused(Reason.REMOVED, () -> next(running(VACANT, true)));
    }

    @Test
    void when_theClusterRequiresTokens_then_aNodeJoinsOnlyWithARootToken() throws Exception {
        Introduction open = running(VACANT, true);
        Introduction guarded =
                new Introduction(open.identity(), open.membership(), open.level(), true, 7, "n2", true, false);
        assertRefused(Reason.CONFIGURATION, () -> next(guarded));

        settings.add(ROOT_TOKEN);
        assertEquals(next(open), next(guarded));
    }

    /** It has had its vote since the cluster was formed, and may have it still. */
    @Test
    void when_aFounderWasRemovedBeforeItLearnedOfTheCluster_then_itIsAdmitted() throws Exception {
        self = empty("n1", member(1).instance());
        Membership members = new Membership(5, List.of(member(2), member(3)), List.of(self.instance()));
        Introduction other =
                new Introduction(empty("n2", "i2").admitted(FORMED), members, Level.NEWEST, false, 7, "", false, false);
        assertEquals(self.admitted(FORMED), next(other).admitted());
    }

    @Test
    void when_aMemberHasMoved_then_itIsRefused_andTheAdviceDependsOnTheOthers() throws Exception {
        JoinRules rules = new JoinRules(config(3), self, directory);
        BiFunction<Member, Member, Membership> listing =
                (own, third) -> new Membership(5, List.of(own, member(2), third), List.of());
        rules.requireAddress(listing.apply(member(1).joined("new"), member(3)));
        rules.requireAddress(listing.apply(MOVED.joined("its successor"), member(3)));
        rules.requireAddress(new Membership(5, List.of(MOVED), List.of("new")));
        rules.requireAddress(new Membership(5, List.of(member(2)), List.of()));

        assertTrue(assertRefused(
                        Reason.OTHER_ADDRESS, () -> rules.requireAddress(listing.apply(MOVED.joined("new"), member(3))))
                .contains("member replace"));
        Member onThirdHost = new Member("n1", "", "host3:1", "host3:2");
        assertTrue(assertRefused(
                        Reason.OTHER_ADDRESS, () -> rules.requireAddress(listing.apply(onThirdHost, member(7))))
                .contains("most addresses have changed"));
    }
}
