package io.trivet.server.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.OpenFiles;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.testing.Rounds;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerConnectionTest {
    final @Nullable TlsConnections tls = tls();
    static final Duration LONG = Duration.ofSeconds(60);

    final IoThreads threads = IoThreads.start("test-io", 1, () -> false);
    private final PeerConnections connections = new PeerConnections(SystemScheduler.INSTANCE, threads, tls, null);
    private final AtomicInteger connected = new AtomicInteger();
    private final Queue<Integer> receivedTypes = new ConcurrentLinkedQueue<>();
    int port;
    Listener listener;
    PeerConnection connection;

    /** What the connections have. */
    @Nullable TlsConnections tls() {
        return null;
    }

    /** Of the messages that are sent, in bytes; more than sockets hold. */
    int longest() {
        return 20 << 20;
    }

    /** Everything is answered with itself. */
    @BeforeEach
    void listen() throws IOException {
        port = FreePorts.one();
        listener = echo();
        connection = connections.to("127.0.0.1", port, connected::incrementAndGet, () -> {});
    }

    private Listener echo() throws IOException {
        return Listener.start(SystemScheduler.INSTANCE, threads, "127.0.0.1", port, tls, () -> (message, answer) -> {
            receivedTypes.add(message.type());
            answer.accept(message);
        });
    }

    @AfterEach
    void close() {
        connections.close();
        listener.close();
        threads.close();
        if (tls != null) {
            tls.close();
        }
    }

    final CompletableFuture<Message> ask(Message message, Duration timeout) {
        CompletableFuture<Message> answer = new CompletableFuture<>();
        connection.ask(message, timeout, completing(answer));
        return answer;
    }

    private static BiConsumer<Message, Throwable> completing(CompletableFuture<Message> answer) {
        return (told, failure) -> {
            if (failure == null) {
                answer.complete(told);
            } else {
                answer.completeExceptionally(failure);
            }
        };
    }

    static Throwable failure(CompletableFuture<Message> answer) {
        return assertThrows(ExecutionException.class, () -> answer.get(60, TimeUnit.SECONDS))
                .getCause();
    }

    /** Sends a message until it is answered: a busy machine may not connect in time, and then nothing is sent. */
    final void connect() throws Exception {
        Poll.until(() -> {
            try {
                return ask(new Message(1, new byte[1]), LONG).get().body().length == 1;
            } catch (ExecutionException e) {
                assertInstanceOf(UnsentException.class, e.getCause());
                return false;
            }
        });
    }

    /** The socket takes only a part of the long ones, so the rest and all later messages wait. */
    @Test
    void when_messagesHaveTails_then_eachArrivesAsOneBodyAndItsTailIsUnchanged() throws Exception {
        connect();
        byte[] bytes = new byte[longest()];
        new Random(7).nextBytes(bytes);
        int[][] headAndAll = {{0, 1}, {5, 5}, {3, 300}, {20, longest()}, {0, 7}, {9, 300 << 10}, {300 << 10, 301 << 10}
        };
        List<CompletableFuture<Message>> responses = new ArrayList<>();
        for (int[] sizes : headAndAll) {
            ByteBuffer tail =
                    ByteBuffer.wrap(bytes, sizes[0], sizes[1] - sizes[0]).asReadOnlyBuffer();
            responses.add(ask(new Message(1, Arrays.copyOf(bytes, sizes[0]), tail), LONG));
            assertEquals(sizes[1] - sizes[0], tail.remaining());
        }
        for (int i = 0; i < headAndAll.length; i++) {
            assertArrayEquals(
                    Arrays.copyOf(bytes, headAndAll[i][1]),
                    responses.get(i).get(60, TimeUnit.SECONDS).body());
        }
    }

    @Test
    void when_messagesOfAnySizeGoAtTheSameTime_then_eachGetsItsAnswer() throws Exception {
        connect();
        Random random = new Random(7);
        List<Message> asked = new ArrayList<>();
        List<CompletableFuture<Message>> answers = new ArrayList<>();
        for (int size : new int[] {0, 1, 64 << 10, 17, longest() / 2, 3, (1 << 20) + 1, 300, longest(), 5}) {
            byte[] body = new byte[size];
            random.nextBytes(body);
            Message message = new Message(1 + asked.size(), body);
            asked.add(message);
            answers.add(ask(message, LONG));
        }
        for (int i = 0; i < asked.size(); i++) {
            Message answer = answers.get(i).get(60, TimeUnit.SECONDS);
            assertEquals(asked.get(i).type(), answer.type());
            assertArrayEquals(asked.get(i).body(), answer.body());
        }
        assertEquals(1, connected.get());
    }

    @Test
    void when_aMessageArrivesInParts_then_itsHandlerKnowsBeforeItIsWhole() throws Exception {
        listener.close();
        port = FreePorts.one();
        listener =
                Listener.start(SystemScheduler.INSTANCE, threads, "127.0.0.1", port, tls, () -> new Listener.Handler() {
                    private int parts;

                    @Override
                    public void receiving() {
                        parts++;
                    }

                    @Override
                    public void received(Message message, Consumer<Message> response) {
                        response.accept(new Message(parts > 0 ? 2 : 1, new byte[0]));
                    }
                });
        connection = connections.to("127.0.0.1", port, () -> {}, () -> {});
        assertEquals(2, ask(new Message(1, new byte[1 << 20]), LONG).join().type());
    }

    @Test
    void when_aMessageNeedsNoAnswer_then_itArrivesInItsTurn_butOpensNoConnection() throws Exception {
        connection.sendOneWay(new Message(2, new byte[0]));
        connect();
        connection.sendOneWay(new Message(3, new byte[0]));
        assertEquals(4, ask(new Message(4, new byte[0]), LONG).get().type());
        assertEquals(List.of(1, 3, 4), List.copyOf(receivedTypes));
    }

    /** Whoever sends may hold a lock that the answer's thread has to wait for, as JRaft's replicators do. */
    @Test
    void when_answerComesAtOnce_then_itIsToldOnTheIoThreadAllTheSame() throws Exception {
        connect();
        Set<String> tellers = ConcurrentHashMap.newKeySet();
        for (int i = 0; i < Rounds.count(2_000); i++) {
            CompletableFuture<Void> told = new CompletableFuture<>();
            connection.ask(new Message(1, new byte[0]), LONG, (answer, failure) -> {
                tellers.add(failure == null ? Thread.currentThread().getName() : failure.toString());
                told.complete(null);
            });
            told.get(60, TimeUnit.SECONDS);
        }
        assertEquals(Set.of("test-io I/O-1"), tellers);
    }

    @Test
    void when_nobodyListens_then_nothingWasSentUntilSomebodyDoes() throws Exception {
        listener.close();
        assertInstanceOf(UnsentException.class, failure(ask(new Message(1, new byte[1]), LONG)));
        listener = echo();
        connect();
    }

    @Test
    void when_connectionIsLost_then_outcomeIsUnknownAndTheNextMessageOpensAnother() throws Exception {
        listener.close();
        CompletableFuture<Message> received = new CompletableFuture<>();
        listener = Listener.start(
                SystemScheduler.INSTANCE,
                threads,
                "127.0.0.1",
                port,
                tls,
                () -> (message, answer) -> received.complete(message));
        CompletableFuture<Message> answer;
        do { // a busy machine may not connect in time, and then nothing is sent
            answer = ask(new Message(1, new byte[1]), LONG);
            CompletableFuture.anyOf(received, answer)
                    .handle((first, failure) -> first)
                    .get(60, TimeUnit.SECONDS);
        } while (!received.isDone());
        listener.close();
        assertInstanceOf(NoResponseException.class, failure(answer));
        listener = echo();
        connect();
    }

    /** As after a time in which the network lost everything. */
    @Test
    void when_nothingIsHeardForSeconds_then_theConnectionIsGivenUp() throws Exception {
        listener.close();
        ManualScheduler clock = new ManualScheduler();
        try (ServerSocket silent = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                PeerConnections others = new PeerConnections(clock, threads, null, null)) {
            connection = others.to("127.0.0.1", port, () -> {}, () -> {});
            CompletableFuture<Message> first = ask(new Message(1, new byte[1]), Duration.ofSeconds(1));
            clock.advance(Duration.ofSeconds(1));
            assertInstanceOf(NoResponseException.class, failure(first));
            assertTrue(connection.isOpen(), "one answer that is late may be the other side's affair");
            CompletableFuture<Message> waiting = ask(new Message(1, new byte[1]), LONG);
            clock.advance(Duration.ofSeconds(3));
            try (Socket accepted = silent.accept()) {
                accepted.setSoTimeout(60_000);
                accepted.getInputStream().readAllBytes(); // until it ends, although no other request has failed
            }
            assertTrue(failure(waiting).getMessage().startsWith("no answer came from "), "it may be frozen");
        }
    }

    @Test
    void when_aLongResponseArrivesSlowly_then_theConnectionIsKept() throws Exception {
        listener.close();
        ManualScheduler clock = new ManualScheduler();
        try (ServerSocket slow = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                PeerConnections others = new PeerConnections(clock, threads, null, null)) {
            connection = others.to("127.0.0.1", port, () -> {}, () -> {});
            CompletableFuture<Message> response = ask(new Message(1, new byte[100]), LONG);
            try (Socket accepted = slow.accept()) {
                int header = FrameConnection.greeting(1).length / 2;
                accepted.getInputStream().skipNBytes(header);
                byte[] echo = accepted.getInputStream().readNBytes(header + 100);
                CompletableFuture<Message> probe = ask(Message.HELLO, Duration.ofSeconds(4));
                clock.advance(Duration.ofMillis(3_900));
                accepted.getOutputStream().write(echo, 0, 50);
                clock.advance(Duration.ofMillis(100));
                assertInstanceOf(NoResponseException.class, failure(probe));
                awaitSilenceCheck();
                accepted.getOutputStream().write(echo, 50, echo.length - 50);

                assertEquals(100, response.get(60, TimeUnit.SECONDS).body().length);
            }
        }
    }

    /** XNIO looks at no socket while it has tasks. */
    @Test
    void when_theOwnThreadIsTooBusyToRead_then_theConnectionIsKept() throws Exception {
        listener.close();
        ManualScheduler clock = new ManualScheduler();
        AtomicBoolean isBusy = new AtomicBoolean(true);
        try (ServerSocket member = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                PeerConnections others = new PeerConnections(clock, threads, null, null)) {
            connection = others.to("127.0.0.1", port, () -> {}, () -> {});
            CompletableFuture<Message> response = ask(Message.HELLO, LONG);
            try (Socket accepted = member.accept()) {
                CompletableFuture<Message> probe = ask(Message.HELLO, Duration.ofSeconds(4));
                CompletableFuture.runAsync(
                                () -> keepBusy(isBusy), threads.worker().getIoThread())
                        .get();
                accepted.getOutputStream().write(FrameConnection.greeting(1));
                clock.advance(Duration.ofSeconds(4));
                assertInstanceOf(NoResponseException.class, failure(probe));

                assertEquals(
                        Message.HELLO.type(), response.get(60, TimeUnit.SECONDS).type());
            }
        } finally {
            isBusy.set(false);
        }
    }

    @Test
    void when_aDeadlineMayBePostponed_then_onlySilenceEndsIt_andNotABusyThread() throws Exception {
        listener.close();
        ManualScheduler clock = new ManualScheduler();
        AtomicBoolean isBusy = new AtomicBoolean(true);
        try (ServerSocket member = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                PeerConnections others = new PeerConnections(clock, threads, null, null)) {
            connection = others.to("127.0.0.1", port, () -> {}, () -> {});
            Deadline deadline = Deadline.after(Duration.ofSeconds(1), QueueTimeout.of(LONG), clock);
            CompletableFuture<Message> response = new CompletableFuture<>();
            connection.ask(Message.HELLO, deadline, completing(response));
            try (Socket accepted = member.accept()) {
                accepted.getInputStream().skipNBytes(FrameConnection.greeting(1).length);
                CompletableFuture<Message> unanswered = new CompletableFuture<>();
                connection.ask(Message.HELLO, deadline, completing(unanswered));
                CompletableFuture.runAsync(
                                () -> keepBusy(isBusy), threads.worker().getIoThread())
                        .get();
                accepted.getOutputStream().write(FrameConnection.greeting(1));

                clock.advance(Duration.ofMillis(1_100));
                assertEquals(
                        Message.HELLO.type(), response.get(60, TimeUnit.SECONDS).type());
                awaitSilenceCheck();
                assertFalse(unanswered.isDone());

                clock.advance(Duration.ofMillis(1_100));
                assertInstanceOf(NoResponseException.class, failure(unanswered));
            }
        } finally {
            isBusy.set(false);
        }
    }

    /** Each task ends after the next is due. */
    private void keepBusy(AtomicBoolean isBusy) {
        if (isBusy.get()) {
            IoThreads.after(threads.worker().getIoThread(), Duration.ofMillis(1), () -> keepBusy(isBusy));
            Poll.pause(Duration.ofMillis(5));
        }
    }

    /** The check takes two timers of the I/O thread. These are due after them. */
    private void awaitSilenceCheck() throws Exception {
        for (int i = 0; i < 2; i++) {
            CompletableFuture<Void> due = new CompletableFuture<>();
            IoThreads.after(threads.worker().getIoThread(), Duration.ofMillis(110), () -> due.complete(null));
            due.get(60, TimeUnit.SECONDS);
        }
    }

    /** Its machine may be gone, and has closed nothing. */
    @Test
    void when_aMemberSendsNothingForAMinute_then_itsConnectionIsClosed() throws Exception {
        listener.close();
        ManualScheduler clock = new ManualScheduler();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        listener = Listener.start(clock, threads, "127.0.0.1", port, tls, () -> new Listener.Handler() {
            @Override
            public void received(Message message, Consumer<Message> answer) {
                answer.accept(message);
            }

            @Override
            public void closed() {
                closed.complete(null);
            }
        });
        connect();
        clock.advance(Duration.ofSeconds(60));
        listener.closeSilent();
        assertFalse(closed.isDone());
        clock.advance(Duration.ofMillis(1));
        listener.closeSilent();
        closed.get(60, TimeUnit.SECONDS);
    }

    @Test
    void when_connectionsAreLeaked_then_membersKeepTheirs_andGetNewOnes() throws Exception {
        connect();
        int before = connected.get();
        List<Socket> leaked = new ArrayList<>();
        try {
            for (int i = OpenFiles.ofProcess().forMembers(); i >= 0; i--) {
                leaked.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            leaked.get(0).setSoTimeout(60_000);
            assertEquals(-1, leaked.get(0).getInputStream().read(), "the oldest gives way");
            connect();
            assertTrue(connected.get() <= Math.max(before, 1), "the member has the same connection");
            connection.disconnect();
            connect();
        } finally {
            for (Socket socket : leaked) {
                socket.close();
            }
        }
    }

    @Test
    void when_strangerConnects_then_itIsTurnedAway() throws Exception {
        assertTurnedAway("GET /v1/kv/a HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void when_messageIsDamaged_then_itsConnectionEnds() throws Exception {
        java.io.ByteArrayOutputStream bytes = new java.io.ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(0x5452495645540001L);
        out.writeByte(0);
        out.writeInt(0);
        out.writeInt(12345);
        assertTurnedAway(bytes.toByteArray());
    }

    private void assertTurnedAway(byte[] sent) throws IOException {
        try (Socket stranger = new Socket(InetAddress.getLoopbackAddress(), port)) {
            stranger.setSoTimeout(60_000);
            stranger.getOutputStream().write(sent);
            assertEquals(-1, stranger.getInputStream().read());
        }
    }
}
