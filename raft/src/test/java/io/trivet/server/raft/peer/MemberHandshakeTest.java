package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.failure.Failure;
import io.trivet.server.raft.identity.Greeting;
import io.trivet.server.raft.identity.Identity;
import io.trivet.server.raft.identity.IdentityCheck;
import io.trivet.server.transport.Listener;
import io.trivet.server.transport.Message;
import io.trivet.server.transport.OldPeerException;
import io.trivet.server.transport.PeerConnection;
import io.trivet.server.transport.PeerConnections;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.testing.Poll;
import io.trivet.testing.RecordedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The address of the member b leads to various nodes, over real connections. */
class MemberHandshakeTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Address ELSEWHERE = new Address("127.0.0.1", 2);

    @AutoClose
    private final TestMembers members = new TestMembers();

    private final Address address = TestMembers.freeAddress();
    private final AtomicInteger served = new AtomicInteger();

    private void serve(NodeIdentity node, Address own) {
        members.serve(address, new IdentityCheck(TestMembers.config(node.nodeId(), own), () -> node), request -> {
            served.incrementAndGet();
            return CompletableFuture.completedFuture(PeerResponse.ok(new byte[0]));
        });
    }

    /** Plays nodes that respond alike to any request. Each connection stays with the one that it has reached. */
    private Listener play(AtomicReference<Object> response) throws IOException {
        return Listener.start(SystemScheduler.INSTANCE, members.threads, address.host(), address.port(), null, () -> {
            Object reached = response.get();
            return (request, answer) -> answer.accept(MessageCodec.encode(reached));
        });
    }

    private static Membership listing(String id, Address raft, String... removed) {
        return new Membership(1, List.of(new Member(id, "", raft.toString(), raft.toString())), List.of(removed));
    }

    private CompletableFuture<PeerResponse> ask() {
        return members.transport.ask(
                address, PeerRequest.Kind.PROPOSE, new byte[0], Deadline.after(LONG, SystemScheduler.INSTANCE));
    }

    private void assertUnsent(String why) {
        Throwable failure =
                assertThrows(CompletionException.class, () -> ask().join()).getCause();
        assertInstanceOf(Failure.Unavailable.class, Failure.of(failure));
        assertEquals("cannot connect to " + address + ": " + why, failure.getMessage());
    }

    @Test
    void when_anotherMemberResponds_then_itGetsNoRequest_andEachSideLogsOnce() {
        serve(TestMembers.identity("c"), ELSEWHERE);
        try (RecordedLog log = new RecordedLog(IdentityCheck.class)) {
            assertUnsent("the address leads to c, whose address is " + ELSEWHERE);
            send(members.connections.to(address.host(), address.port(), () -> {}, () -> {}), vote("any", address));

            assertEquals(0, served.get());
            assertEquals(
                    2,
                    log.events().stream()
                            .filter(event -> event.getFormattedMessage().contains(address.toString()))
                            .count());
        }
    }

    @Test
    void when_aNodeOfAnotherClusterHasTheSameAddress_then_itIsNamedInOneLine() {
        serve(NodeIdentity.fresh("b", "other\nline"), address);

        assertUnsent("it says: this node belongs to another cluster, other?line");
    }

    @Test
    void when_theMemberSpellsItsAddressInAnotherWay_then_itsIdIsEnough() {
        members.check.admitted(() -> listing("b", address));
        serve(TestMembers.identity("b"), ELSEWHERE);

        assertEquals(PeerResponse.Result.OK, ask().join().result());
    }

    @Test
    void when_thisNodeHasMissedAChangeOfTheMembers_then_theAddressIsEnough() {
        members.check.admitted(() -> listing("b", address));
        serve(TestMembers.identity("newer"), address);

        assertEquals(PeerResponse.Result.OK, ask().join().result());
    }

    @Test
    void when_aRemovedNodeStillRuns_then_itIsReachedOnlyUntilItsAddressHasANewMember() {
        serve(TestMembers.identity("b"), address);
        members.check.admitted(() -> listing("c", ELSEWHERE, "of b"));
        ask().join();

        members.check.admitted(() -> listing("b", address, "of b"));

        assertUnsent("the address leads to b with a data directory that was removed");
        assertEquals(1, served.get());
    }

    @Test
    void when_aNodeKnowsNoGreetings_then_itIsSentNothing_andARequestForItsIntroductionSaysWhy() throws Exception {
        Listener listener = play(new AtomicReference<>(PeerResponse.ok(new byte[0])));
        try (listener) {
            Throwable unsent =
                    assertThrows(CompletionException.class, () -> ask().join()).getCause();
            assertInstanceOf(Failure.Unavailable.class, Failure.of(unsent));
            CompletableFuture<Introduction> asked = members.transport.ask(
                    address, Question.INTRODUCTION, Deadline.after(LONG, SystemScheduler.INSTANCE));
            assertInstanceOf(
                    OldPeerException.class,
                    assertThrows(CompletionException.class, asked::join).getCause());
        }
    }

    @Test
    void when_aNamesakeOfAnotherIncarnationResponds_then_itsConnectionIsNotKept() throws Exception {
        NodeIdentity right = TestMembers.identity("b");
        NodeIdentity namesake = right.admitted(new Incarnation("another", List.of(), null, 0));
        AtomicReference<Object> node = new AtomicReference<>(Identity.of(namesake, address.toString()));
        Listener listener = play(node);
        try (listener) {
            PeerConnection connection = members.connections.to(address.host(), address.port(), () -> {}, () -> {});
            assertEquals(node.get(), send(connection, vote("any", address)));

            node.set(Identity.of(right, address.toString()));
            Poll.until(() -> node.get().equals(send(connection, vote("any", address))));
        }
    }

    @Test
    void when_aNodeHasNotGreeted_then_itsRequestsAreRefused() throws Exception {
        serve(TestMembers.identity("b"), address);
        try (PeerConnections older = new PeerConnections(SystemScheduler.INSTANCE, members.threads, null, null)) {
            PeerConnection connection = older.to(address.host(), address.port(), () -> {}, () -> {});

            Object response = send(connection, new PeerRequest(PeerRequest.Kind.STATUS, "", 1, new byte[0]));

            assertEquals("this node works only with nodes of 0.10.0 or later", ((PeerResponse) response).message());
            assertEquals(0, served.get());
        }
    }

    @Test
    void when_aGreetingIsEncoded_then_itsBytesStayTheSame() {
        Greeting greeting = new Greeting(new Identity("c", "f", "a", "i", "r"), "t", "b");
        String golden = "010000001a01" + "00000001630000000166000000016100000001690000000172" + "00000001740000000162";

        assertEquals(golden, HexFormat.of().formatHex(greeting.encode()));
        assertEquals(greeting, Greeting.decode(HexFormat.of().parseHex(golden + "ff")), "later fields are ignored");
        assertEquals(3, MessageCodec.encode(greeting.sender()).type());
    }

    /** Returns the response; null if there is none. */
    private static Object send(PeerConnection connection, Object request) {
        CompletableFuture<Message> ended = new CompletableFuture<>();
        connection.ask(MessageCodec.encode(request), LONG, (response, failure) -> ended.complete(response));
        return ended.join() == null ? null : MessageCodec.decodeResponse(ended.join());
    }

    private static RequestVoteRequest vote(String group, Address to) {
        return RequestVoteRequest.newBuilder()
                .setGroupId(group)
                .setServerId("127.0.0.1:1")
                .setPeerId(to.toString())
                .setTerm(1)
                .setLastLogTerm(1)
                .setLastLogIndex(1)
                .setPreVote(true)
                .build();
    }
}
