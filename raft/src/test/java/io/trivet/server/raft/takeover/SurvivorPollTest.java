package io.trivet.server.raft.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Fence;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.raft.belonging.PresenceReport;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.TestMembers;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SurvivorPollTest {
    private static final Incarnation OWN = new Incarnation("own", List.of(), null, 0);

    /** The port of the silent one is open, as that of a frozen process is. */
    @Test
    @Tag("gate")
    void when_oneMemberIsSilent_then_anotherThatRestartsIsAskedAgain() throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            Member silent = member("silent", frozen.getLocalPort());
            Member restarting = member("restarting", FreePorts.one());
            NodeIdentity identity = new NodeIdentity(
                    "restarting", "c", "of restarting", NodeIdentity.EMPTY, State.MEMBER, OWN, Fence.NONE, null);
            AtomicInteger asked = new AtomicInteger();
            TakeoverCalls.Transport transport = (to, kind, body, deadline) -> {
                if (to.port() == frozen.getLocalPort()) {
                    return deadline.bound(new CompletableFuture<>(), () -> new IllegalStateException("timed out"));
                }
                return kind == Kind.PRESENCE && asked.incrementAndGet() > 1
                        ? CompletableFuture.completedFuture(
                                PeerResponse.ok(new PresenceReport(identity, false, List.of()).encode()))
                        : CompletableFuture.failedFuture(new IOException("refused"));
            };
            TakeoverCalls calls = new TakeoverCalls(
                    SystemScheduler.INSTANCE,
                    transport,
                    Address.parse("self:1"),
                    (kind, body) -> new CompletableFuture<>());
            Membership known = new Membership(5, List.of(silent, restarting), List.of());

            SurvivorPoll.Result found = SurvivorPoll.run(SystemScheduler.INSTANCE, calls, OWN, "of self", known, null);

            assertEquals(List.of("restarting"), found.starting());
            assertEquals(Map.of("silent", "timed out"), found.troubles());
            assertEquals(List.of(), found.unwilling());
        }
    }

    @Test
    @Tag("gate")
    void when_aMemberRespondsOnlyAtAnothersAddress_then_itIsNotLostButTheOtherIs() {
        Member gone = member("gone", FreePorts.one());
        Member moved = member("moved", FreePorts.one());
        Address taken = Address.parse(gone.raft());
        try (TestMembers network = new TestMembers()) {
            network.serve(
                    taken,
                    TestMembers.check("moved", Address.parse(moved.raft())),
                    request -> new CompletableFuture<>());
            TakeoverCalls calls = new TakeoverCalls(
                    SystemScheduler.INSTANCE,
                    network.transport::ask,
                    Address.parse("self:1"),
                    (kind, body) -> new CompletableFuture<>());
            Membership known = new Membership(5, List.of(gone, moved), List.of());

            SurvivorPoll.Result found = SurvivorPoll.run(SystemScheduler.INSTANCE, calls, OWN, "of self", known, null);

            assertEquals(List.of("moved"), found.unwilling());
        }
    }

    private static Member member(String id, int port) {
        return new Member(id, "of " + id, "127.0.0.1:" + port, id + ":2");
    }
}
