package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.tls.CertificateNames;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberNamesTest {
    private static final Object VOTE = new Object();

    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<CompletableFuture<Membership>> asked = new ArrayList<>();
    private Membership own = list(1, "a", "b");

    private static Address raft(String id) {
        return new Address(id + ".example.com", 7001);
    }

    private static Membership list(long index, String... ids) {
        return new Membership(
                index,
                Stream.of(ids)
                        .map(id -> new Member(id, "of " + id, raft(id).toString(), id + ":8001"))
                        .toList(),
                List.of());
    }

    private static CertificateNames certificate(String name) {
        return new CertificateNames("CN=" + name, Set.of(name, "localhost"), Set.of("127.0.0.1"));
    }

    private MemberNames names(String... settings) throws ConfigException {
        List<String> all = new ArrayList<>(List.of(
                "node_id=a",
                "members[0].raft=" + raft("a"),
                "raft.tls.certificate=c",
                "raft.tls.key=k",
                "raft.tls.ca=a"));
        all.addAll(List.of(settings));
        MemberNames names = new MemberNames(
                scheduler, ConfigLoader.load(null, all), () -> TestMembers.identity("a"), (member, by) -> {
                    CompletableFuture<Membership> response = new CompletableFuture<>();
                    asked.add(response);
                    return response;
                });
        names.admitted(() -> own);
        return names;
    }

    private static boolean mayVote(MemberNames names, String name) {
        return names.accepted("10.0.0.9", certificate(name)).refusal(VOTE).isEmpty();
    }

    @Test
    void when_aCertificateNamesNoMember_then_itsOwnerMayOnlyAskWhoTheMembersAre() throws Exception {
        MemberNames.Inbound stranger = names().accepted("10.0.0.9", certificate("web"));
        assertEquals(
                List.of(PeerRequest.Kind.INTRODUCE, PeerRequest.Kind.PRESENCE),
                EnumSet.allOf(PeerRequest.Kind.class).stream()
                        .filter(kind -> stranger.refusal(new PeerRequest(kind, "test", 1, new byte[0]))
                                .isEmpty())
                        .toList());
        assertTrue(stranger.refusal(VOTE).contains("allowed_names"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft.listen=127.0.0.1:7001", "raft.tls.optional=true", "raft.tls.allowed_names=[web]"})
    void when_theDefaultDoesNotApply_then_nobodyIsAsked(String setting) throws Exception {
        assertTrue(mayVote(names(setting), "web"));
        assertEquals(List.of(), asked);
    }

    @Test
    void when_oneMemberHasANewerList_then_itCountsAtOnce_untilThisNodeHasANewerOne() throws Exception {
        own = list(1, "a", "b", "down");
        MemberNames names = names();
        MemberNames.Inbound leader = names.accepted("10.0.0.4", certificate("d"));
        assertFalse(leader.refusal(VOTE).isEmpty());

        asked.get(0).complete(list(2, "a", "b", "down", "d"));
        assertEquals("", leader.refusal(VOTE));

        own = list(3, "a", "b", "down");
        assertFalse(mayVote(names, "d"));
    }

    @Test
    void when_aStrangerKeepsTrying_then_theMembersAreAskedOncePerInterval() throws Exception {
        MemberNames names = names();
        assertFalse(mayVote(names, "web"));
        asked.get(0).complete(own);
        assertFalse(mayVote(names, "web"));
        assertEquals(1, asked.size());

        scheduler.advance(MemberNames.POLL_INTERVAL.multipliedBy(2));
        assertFalse(mayVote(names, "web"));
        assertEquals(2, asked.size());
    }

    @Test
    void when_aRemovedMemberStillVotes_then_itsIdAndHostCount() throws Exception {
        MemberNames names = names();
        assertTrue(mayVote(names, "b"));
        own = list(2, "a");
        names.includeVoters(() -> List.of(raft("a"), raft("b")));
        assertTrue(mayVote(names, "b"));
        assertTrue(mayVote(names, "b.example.com"));

        names.includeVoters(() -> List.of(raft("a")));
        assertFalse(mayVote(names, "b"));
    }

    @Test
    void when_thisNodeConnects_then_theOtherNeedsAMembersName_orThatOfItsAddress() throws Exception {
        MemberNames names = names();
        names.checkCallee(raft("new"), certificate("new.example.com"));
        names.checkCallee(raft("new"), certificate("b"));
        assertThrows(IOException.class, () -> names.checkCallee(raft("b"), certificate("web")));
    }
}
