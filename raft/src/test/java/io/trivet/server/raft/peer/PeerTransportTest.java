package io.trivet.server.raft.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PeerTransportTest {
    private static final int REQUESTS = 800;

    @AutoClose
    private final TestMembers members = new TestMembers();

    @Test
    @Tag("gate")
    void when_memberClosedConnectionsAsTheyCame_then_itIsReachedOnceItTakesThem() throws Exception {
        Address member = TestMembers.freeAddress(); // a port that no client gets while nothing listens there
        Thread closing;
        try (ServerSocket stopping = new ServerSocket(member.port(), 50, InetAddress.getLoopbackAddress())) {
            closing = new Thread(() -> closeAll(stopping));
            closing.start();
            for (int i = 0; i < REQUESTS; i++) {
                assertThrows(ExecutionException.class, () -> ask(member).get());
            }
        }
        closing.join(); // the address is taken as long as it accepts
        members.serve(
                member,
                request -> CompletableFuture.completedFuture(PeerResponse.ok(PeerCodec.encode(new ReadIndex(7, 1)))));
        assertEquals(
                new ReadIndex(7, 1), PeerCodec.decodeReadIndex(ask(member).get().body()));
    }

    @Test
    void when_nobodyListens_then_whoeverAsksIsToldThatItWasNotTaken() throws Exception {
        Address nobody = TestMembers.freeAddress();
        ExecutionException failure =
                assertThrows(ExecutionException.class, () -> ask(nobody).get(20, TimeUnit.SECONDS));
        assertInstanceOf(Failure.Unavailable.class, Failure.of(failure.getCause()));
        assertEquals(
                "cannot connect to " + nobody + ": Connection refused", members.transport.troubles(List.of(nobody)));
        members.serve(nobody, request -> CompletableFuture.completedFuture(PeerResponse.ok(new byte[0])));
        ask(nobody).get(20, TimeUnit.SECONDS);
        assertEquals("", members.transport.troubles(List.of(nobody)));
    }

    @Test
    void when_aDisconnectedAddressIsNoLongerAsked_then_itIsForgotten_andCanBeAskedAgain() throws Exception {
        Address gone = TestMembers.freeAddress();
        for (int i = 0; i < 3; i++) {
            assertThrows(ExecutionException.class, () -> ask(gone).get());
            members.connections.keepAlive();
            assertTrue(members.transport.isAbsent(gone));
        }
        members.connections.keepAlive();
        assertEquals("", members.transport.troubles(List.of(gone)));

        members.serve(gone, request -> CompletableFuture.completedFuture(PeerResponse.ok(new byte[0])));
        assertEquals(PeerResponse.Result.OK, ask(gone).get().result());
    }

    @Test
    void when_noRunningMemberIsAtAnAddress_then_itIsAbsent_butNotWhileItIsOnlySlow() throws Exception {
        Address member = TestMembers.freeAddress();
        AtomicReference<CompletableFuture<PeerResponse>> response = new AtomicReference<>();
        BiFunction<PeerRequest.Kind, CompletableFuture<PeerResponse>, Boolean> isAbsentAfter = (kind, next) -> {
            response.set(next);
            Deadline deadline =
                    Deadline.after(Duration.ofMillis(next.isDone() ? 20_000 : 50), SystemScheduler.INSTANCE);
            members.transport
                    .ask(member, kind, new byte[0], deadline)
                    .exceptionally(failure -> null)
                    .join();
            return members.transport.isAbsent(member);
        };
        CompletableFuture<PeerResponse> ok = CompletableFuture.completedFuture(PeerResponse.ok(new byte[0]));
        FailureException starting = FailureException.unavailable(Cause.STARTING, "");

        assertFalse(members.transport.isAbsent(member));
        assertTrue(isAbsentAfter.apply(PeerRequest.Kind.STATUS, ok), "no connection");
        members.serve(member, request -> response.get());
        assertTrue(isAbsentAfter.apply(PeerRequest.Kind.PRESENCE, ok), "an empty node responds to that too");
        assertFalse(isAbsentAfter.apply(PeerRequest.Kind.STATUS, ok));
        assertFalse(isAbsentAfter.apply(PeerRequest.Kind.STATUS, new CompletableFuture<>()), "slow");
        assertTrue(isAbsentAfter.apply(PeerRequest.Kind.STATUS, CompletableFuture.failedFuture(starting)));
        assertFalse(isAbsentAfter.apply(
                PeerRequest.Kind.STATUS, CompletableFuture.failedFuture(FailureException.noLeader(""))));
        assertTrue(isAbsentAfter.apply(
                PeerRequest.Kind.STATUS, CompletableFuture.completedFuture(PeerResponse.refused("other"))));
    }

    @Test
    void when_anotherServerListens_then_whoeverAsksIsToldSo() throws Exception {
        try (ServerSocket web = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Address address = new Address("127.0.0.1", web.getLocalPort());
            CompletableFuture<PeerResponse> asked = ask(address);
            try (Socket connection = web.accept()) {
                connection.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
                assertThrows(ExecutionException.class, () -> asked.get(20, TimeUnit.SECONDS));
            }
            assertEquals(
                    "what listens at " + address + " does not answer like a Trivet node",
                    members.transport.troubles(List.of(address)));
        }
    }

    @Test
    void when_thisNodeIsStopping_then_whoeverAsksIsToldThatItWasNotTaken() throws Exception {
        Address member = TestMembers.freeAddress();
        members.connections.close();
        ExecutionException failure =
                assertThrows(ExecutionException.class, () -> ask(member).get(20, TimeUnit.SECONDS));
        assertInstanceOf(Failure.Unavailable.class, Failure.of(failure.getCause()));
    }

    @Test
    void when_tooManyWaitForAConnection_then_theRestIsRefused() throws Exception {
        List<Socket> waiting = new ArrayList<>();
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            fillQueue(busy, waiting);
            Address unreachable = new Address("127.0.0.1", busy.getLocalPort());
            for (int i = 0; i < TestMembers.MAX_UNCONNECTED; i++) {
                ask(unreachable);
            }
            ExecutionException failure = assertThrows(
                    ExecutionException.class, () -> ask(unreachable).get(20, TimeUnit.SECONDS));
            assertEquals(Cause.OVERLOADED, Failure.causeOf(failure.getCause()));
        } finally {
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }

    /** Connects until the kernel lets nobody else in, as nobody is accepted. */
    private static void fillQueue(ServerSocket busy, List<Socket> waiting) throws IOException {
        while (true) {
            Socket socket = new Socket();
            waiting.add(socket);
            try {
                socket.connect(busy.getLocalSocketAddress(), 100);
            } catch (SocketTimeoutException e) {
                return;
            }
        }
    }

    @Test
    void when_answerIsOneThatThisBuildDoesNotKnow_then_outcomeIsUnknown() throws Exception {
        Address member = TestMembers.freeAddress();
        PeerResponse ofLaterBuild =
                new PeerResponse(PeerResponse.Result.UNAVAILABLE, "A_REASON_TO_COME", "", new byte[0]);
        members.serve(member, request -> CompletableFuture.completedFuture(ofLaterBuild));
        ExecutionException failure =
                assertThrows(ExecutionException.class, () -> ask(member).get(60, TimeUnit.SECONDS));
        assertInstanceOf(Failure.Unknown.class, Failure.of(failure.getCause()));
        assertEquals(
                "cannot read a member's response: this node knows no Cause A_REASON_TO_COME",
                failure.getCause().getMessage());
    }

    private CompletableFuture<PeerResponse> ask(Address member) {
        return members.transport.ask(
                member,
                PeerRequest.Kind.READ_INDEX,
                new byte[0],
                Deadline.after(Duration.ofSeconds(10), SystemScheduler.INSTANCE));
    }

    /** Each a little later than the one before, so that some are closed at every step of being opened. */
    private static void closeAll(ServerSocket stopping) {
        for (long i = 0; ; i++) {
            try (Socket connection = stopping.accept()) {
                connection.setSoLinger(true, 0); // as the kernel does with what nobody accepted
                LockSupport.parkNanos(i % 400 * 1000);
            } catch (IOException e) {
                return;
            }
        }
    }
}
