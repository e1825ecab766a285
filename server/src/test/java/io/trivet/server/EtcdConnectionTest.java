package io.trivet.server;

import static io.trivet.server.RawGrpc.putOf;
import static io.trivet.server.RawGrpc.watchOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.LeaderRequest;
import io.trivet.etcd.LeaseKeepAliveRequest;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.RawGrpc.Received;
import io.trivet.server.flow.FlowLimits;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import io.trivet.testing.RawHttp2.Frame;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections of gRPC clients: many calls on each, for as long as the client lives. */
class EtcdConnectionTest {
    private static final int MIB = 1 << 20;

    /** The payload of the ping with which gRPC in Go estimates the bandwidth. */
    private static final String BANDWIDTH_PING = "\2\4\20\20\11\16\7\7";

    private static final String OTHER_PING = "keep on!";

    @TempDir
    private Path folder;

    private TestNode node;
    private RawGrpc client;

    @BeforeEach
    void start() throws Exception {
        start("node");
    }

    private void start(String name, String... more) throws Exception {
        List<String> settings = new ArrayList<>(List.of("limits.max_value=1MiB", "limits.max_inflight_bytes=16MiB"));
        settings.addAll(List.of(more));
        node = TestNode.ready(folder.resolve(name), settings.toArray(String[]::new));
        client = new RawGrpc(node.port());
        client.http2.await(
                RawHttp2.SETTINGS, 0); // as clients of gRPC do; one that asks before the node serves is sent away
    }

    /** Goes on with another node, which soon gives up a client that is silent. */
    private void startImpatient() throws Exception {
        stop();
        start("impatient", "http.idle_timeout=3s");
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.close();
    }

    @Test
    @Tag("gate")
    void when_aClientCancelsEveryFourthCall_then_itsOthersAreAnswered() throws Exception {
        Set<Integer> answered = new HashSet<>();
        for (int round = 0; round < 20; round++) {
            Set<Integer> expected = new HashSet<>();
            for (int i = 0; i < 100; i++) {
                int call = client.begin(RawGrpc.PUT);
                String put = RawGrpc.text(putOf("k" + i, "x"));
                if (i % 4 == 0) {
                    client.http2.reset(call);
                    client.http2.send(RawHttp2.DATA, RawHttp2.END_STREAM, call, put); // as grpc-java does
                } else {
                    client.http2.send(RawHttp2.DATA, RawHttp2.END_STREAM, call, put);
                    expected.add(call);
                }
            }
            while (!answered.containsAll(expected)) {
                Received next = client.next();
                if (next.message() == null && expected.contains(next.stream())) {
                    assertEquals("0 ", next.end());
                    answered.add(next.stream());
                }
            }
        }
    }

    @Test
    @Tag("gate")
    void when_aConnectionHasThousandsOfWatches_then_allHearOfAPut_andPutsGoOn() throws Exception {
        Set<Integer> waiting = new HashSet<>();
        for (int i = 0; i < 2_000; i++) {
            int watch = watch("popular");
            assertTrue(client.next(watch).as(WatchResponse.parser()).getCreated());
            waiting.add(watch);
        }
        int put = client.request(RawGrpc.PUT, putOf("popular", "x"));
        boolean isPut = false;
        while (!waiting.isEmpty() || !isPut) {
            Received next = client.next();
            isPut |= next.stream() == put && "0 ".equals(next.end());
            if (waiting.remove(next.stream())) {
                assertEquals(1, next.as(WatchResponse.parser()).getEventsCount());
            }
        }
    }

    @Test
    @Tag("gate")
    void when_aClientHasTooManyCalls_then_furtherOnesAreRefused_andTheConnectionGoesOn() throws Exception {
        for (int i = 1; i <= FlowLimits.MAX_STREAMS; i++) {
            int call = client.begin(RawGrpc.WATCH);
            if (i % 500 == 0) { // reads what has come of all
                client.send(call, watchOf("k"));
                assertTrue(client.next(call).as(WatchResponse.parser()).getCreated());
            }
        }
        int refused = client.request(RawGrpc.PUT, putOf("refused", "x"));
        assertEquals(new Received(refused, null, "RST_STREAM 7"), client.next());
        client.http2.reset(1);
        client.http2.reset(3);
        RangeRequest get = RangeRequest.newBuilder().setKey(utf8("refused")).build();
        assertEquals(0, client.call(RawGrpc.RANGE, get, RangeResponse.parser()).getKvsCount());
    }

    @Test
    @Tag("gate")
    void when_nothingIsAskedForLong_then_aClientThatAnswersPingsStays_andOneThatIsSilentGoes() throws Exception {
        startImpatient();
        RawGrpc silent = new RawGrpc(node.port());
        int watch = silent.begin(RawGrpc.WATCH);
        silent.send(watch, watchOf("silent"));
        assertTrue(silent.next(watch).as(WatchResponse.parser()).getCreated());
        put("k");
        int pings = 0;
        while (pings < 3) { // one in half the idle time
            Frame next = client.http2.next();
            assertFalse(next.type() == RawHttp2.GOAWAY);
            pings += next.type() == RawHttp2.PING ? 1 : 0;
        }
        put("k");
        Poll.until(() -> metric("trivet_watches 0.0"));
        silent.close();
    }

    /** Clients that hear nothing for a second or more cut the connection, and lose all their watches. */
    @Test
    void when_aLargeRangeIsMade_then_pingsAreAnsweredBefore() throws Exception {
        for (int i = 0; i < 12; i++) {
            client.put(putOf("large/" + i, "x".repeat(MIB - 1_000)));
        }
        int range = client.begin(RawGrpc.RANGE);
        client.send(
                range,
                RangeRequest.newBuilder()
                        .setKey(utf8("large/"))
                        .setRangeEnd(utf8("large0"))
                        .build());
        client.http2.send(RawHttp2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, range, "")
                + RawHttp2.frame(RawHttp2.PING, 0, 0, "12345678")); // at once, or the answer may come first
        Frame next = client.http2.next();
        while (next.type() != RawHttp2.PING) {
            assertFalse(next.type() == RawHttp2.DATA, "the ping waits for the answer");
            next = client.http2.next();
        }
    }

    @Test
    @Tag("gate")
    void when_aClientReadsNothingOfAWatch_then_itIsCutOff_asAFailure_andItsOthersGoOn() throws Exception {
        startImpatient();
        int unread = watch("large");
        assertTrue(client.next(unread).as(WatchResponse.parser()).getCreated());
        client.leaveUnread(unread);
        client.put(putOf("large", "x".repeat(MIB)));
        assertEquals("RST_STREAM 2", client.next(unread).end());
        put("k");
        Poll.until(() -> metric("trivet_watches 0.0"));
    }

    /** Nobody leads, so the call has had no answer yet. */
    @Test
    void when_aCallIsCancelledBeforeItsFirstAnswer_then_nothingOfItIsLeft() throws Exception {
        int observe = client.begin("/v3electionpb.Election/Observe");
        client.http2.send(
                RawHttp2.DATA,
                RawHttp2.END_STREAM,
                observe,
                RawGrpc.text(LeaderRequest.newBuilder().setName(utf8("e")).build()));
        Poll.until(() -> metric("trivet_watches 1.0"));
        client.http2.reset(observe);
        Poll.until(() -> metric("trivet_watches 0.0"));
    }

    @Test
    @Tag("gate")
    void when_theNodeStops_then_clientsGoElsewhere_andWhatTheyHaveAskedIsAnswered() throws Exception {
        int slow = client.begin(RawGrpc.PUT); // the node waits for the rest of it, and so for this test
        int watch = watch("k");
        assertTrue(client.next(watch).as(WatchResponse.parser()).getCreated());
        int keepAlive = client.begin(RawGrpc.KEEP_ALIVE);
        client.send(keepAlive, LeaseKeepAliveRequest.newBuilder().setID(1).build());
        client.next(keepAlive);
        Thread stop = new Thread(node::abandon);
        stop.start();
        assertEquals("GOAWAY " + Integer.MAX_VALUE, client.next(0).end());
        RawHttp2 again = new RawHttp2(TestTls.connect(node.port())); // as clients do at once
        int late = client.begin(RawGrpc.PUT); // sent before the client has read that
        client.send(late, putOf("late", "x"));
        client.end(late);
        Map<Integer, String> ends = new HashMap<>();
        while (ends.size() < 4) {
            Received next = client.next();
            if (next.message() == null) {
                ends.putIfAbsent(next.stream(), next.end());
            }
        }
        assertEquals("14 etcdserver: server stopped", ends.get(watch));
        assertEquals("14 etcdserver: server stopped", ends.get(keepAlive));
        assertTrue(Set.of("0 ", "RST_STREAM 7").contains(ends.get(late)), ends::toString);
        assertTrue(ends.get(0).startsWith("GOAWAY ") && !ends.get(0).endsWith(" " + Integer.MAX_VALUE), ends::toString);
        client.end(slow);
        assertEquals(0, again.awaitClose(), "the client would make calls that are refused");
        stop.join();
        node.start();
        node.awaitReady();
    }

    /** Clients in Go fail all calls of a connection whose next GOAWAY names a newer stream. */
    @Test
    void when_aClientAsksAfterTheLastGoAway_then_onlyThisCallIsRefused() throws Exception {
        put("k");
        int slow = client.begin(RawGrpc.PUT); // the node waits for the rest of it
        Thread stop = new Thread(node::abandon);
        stop.start();
        assertEquals("GOAWAY " + Integer.MAX_VALUE, client.next(0).end());
        assertEquals("GOAWAY " + slow, client.next(0).end());
        int late = client.begin(RawGrpc.PUT);
        assertEquals("GOAWAY " + slow, client.next(0).end());
        assertEquals("RST_STREAM 7", client.next(late).end());
        client.send(slow, putOf("slow", "x"));
        client.end(slow);
        assertTrue(client.next(slow).as(PutResponse.parser()).hasHeader());
        stop.join();
        node.start();
        node.awaitReady();
    }

    /** Clients do not repeat a read that was cut off so: with Kubernetes, a list fails. */
    @Test
    void when_theNodeStopsWhileALargeRangeIsSent_then_itIsSentToItsEnd() throws Exception {
        for (int i = 0; i < 4; i++) {
            client.put(putOf("large/" + i, "x".repeat(MIB - 1_000)));
        }
        int range = client.begin(RawGrpc.RANGE);
        client.leaveUnread(range);
        client.send(
                range,
                RangeRequest.newBuilder()
                        .setKey(utf8("large/"))
                        .setRangeEnd(utf8("large0"))
                        .build());
        client.end(range);
        client.awaitBeginning(range);
        Thread stop = new Thread(node::abandon);
        stop.start();
        assertEquals("GOAWAY " + Integer.MAX_VALUE, client.next(0).end());
        assertEquals("GOAWAY " + range, client.next(0).end());
        Poll.until(() -> RawHttp.status(node.port(), "GET /v1/kv/k HTTP/1.1\r\nHost: x\r\n\r\n") == 503);
        client.http2.openWindow(range, 4 * MIB);
        assertEquals(4, client.next(range).as(RangeResponse.parser()).getKvsCount());
        assertEquals("0 ", client.next(range).end());
        stop.join();
        node.start();
        node.awaitReady();
    }

    /** What etcd's client 3.5.0 and others write there. */
    @ParameterizedTest
    @Tag("gate")
    @NullSource
    @ValueSource(
            strings = {
                "",
                "#initially=[127.0.0.1:8001]",
                "#initially=[https://db_1:8001;https://db_2:8001]",
                "etcd-endpoints://0xc0001a2000/127.0.0.1:8001",
                "unix:///run/my node.sock",
                "%2Frun%2Fnode.sock",
                "[::1]:8001",
                "[fe80::1%eth0]:8001",
                "my_host",
                "\"<>\\^`{|}"
            })
    void when_aClientCallsTheServerWhatItLikes_then_itIsServed(String authority) throws Exception {
        client.http2.authority = authority;
        put("k");
        put("k");
    }

    @Test
    void when_manyBodiesComeInPieces_then_noneIsRefusedForItsSize() throws Exception {
        Map<Integer, String> rest = new HashMap<>();
        for (int i = 0; i < 200; i++) {
            int call = client.begin(RawGrpc.PUT);
            String put = RawGrpc.text(putOf("k" + i, "x".repeat(100)));
            client.http2.send(RawHttp2.DATA, 0, call, put.substring(0, 50));
            rest.put(call, put.substring(50));
        }
        for (Map.Entry<Integer, String> call : rest.entrySet()) {
            client.http2.send(RawHttp2.DATA, RawHttp2.END_STREAM, call.getKey(), call.getValue());
        }
        while (!rest.isEmpty()) {
            Received next = client.next();
            if (next.message() == null && rest.remove(next.stream()) != null) {
                assertEquals("0 ", next.end());
            }
        }
    }

    @Test
    void when_aCallIsNotValid_then_itEndsAtOnce_andOthersGoOn() throws Exception {
        int watch = watch("k");
        assertTrue(client.next(watch).as(WatchResponse.parser()).getCreated());
        int unknown = client.begin("/etcdserverpb.KV/None");
        assertTrue(client.next(unknown).end().startsWith("12 "));
        int tooLong = client.begin(RawGrpc.WATCH);
        client.http2.send(RawHttp2.DATA, 0, tooLong, "\0\177\0\0\0");
        assertEquals("3 etcdserver: request is too large", client.next(tooLong).end());
        int broken = client.begin(RawGrpc.WATCH);
        client.http2.send(RawHttp2.DATA, 0, broken, "\0\0\0\0\1x");
        assertTrue(client.next(broken).end().startsWith("13 "));
        int brokenPut = client.begin(RawGrpc.PUT);
        client.http2.send(RawHttp2.DATA, RawHttp2.END_STREAM, brokenPut, "\0\0\0\0\2x");
        assertTrue(client.next(brokenPut).end().startsWith("13 "));
        int largePut = client.begin(RawGrpc.PUT);
        for (int i = 0; i < 2 * MIB / 16_000; i++) {
            client.http2.send(RawHttp2.DATA, 0, largePut, "\0".repeat(16_000));
        }
        assertEquals("3 etcdserver: request is too large", client.next(largePut).end());
        put("k");
        assertThrows(
                IOException.class, () -> client.call("/etcdserverpb.None/None", watchOf("k"), WatchResponse.parser()));
    }

    /** Go's client sends a call's headers and message together, and Undertow parses the frames that it has read one by one. */
    @Test
    void when_callsComeTogether_then_allAreAnswered_whereverTheirBytesAreSplit() throws Exception {
        put("k");
        String range = RawGrpc.text(RangeRequest.newBuilder().setKey(utf8("k")).build());
        for (int split = 0, length = 1; split < length; split++) {
            client.http2.hold();
            int cancelled = client.begin(RawGrpc.RANGE);
            client.http2.send(RawHttp2.DATA, RawHttp2.END_STREAM, cancelled, range);
            client.http2.reset(cancelled);
            int whole = client.begin(RawGrpc.RANGE);
            client.http2.send(RawHttp2.DATA, RawHttp2.END_STREAM, whole, range);
            client.http2.send(RawHttp2.PING, 0, 0, BANDWIDTH_PING);
            int inTwoFrames = client.begin(RawGrpc.RANGE);
            client.http2.send(RawHttp2.DATA, 0, inTwoFrames, range.substring(0, 3));
            client.http2.send(RawHttp2.DATA, RawHttp2.END_STREAM, inTwoFrames, range.substring(3));
            String bytes = client.http2.takeHeld();
            length = bytes.length();
            client.http2.send(bytes.substring(0, split));
            node.awaitReady(); // meanwhile the node reads the first part
            client.http2.send(bytes.substring(split));
            for (int call : List.of(whole, inTwoFrames)) {
                assertEquals(1, client.next(call).as(RangeResponse.parser()).getCount(), "split at " + split);
                assertEquals("0 ", client.next(call).end());
            }
        }
        node.awaitMetric("trivet_http_requests_in_flight 1.0"); // this
    }

    @Test
    void when_aBandwidthPingFollowsLittleData_then_itIsAcknowledgedLater_andOtherwiseAtOnce() throws Exception {
        client.put(putOf("long", "x".repeat(40_000)));
        assertEquals(List.of(OTHER_PING, BANDWIDTH_PING), acknowledgedPings());

        client.call(
                RawGrpc.RANGE, RangeRequest.newBuilder().setKey(utf8("long")).build(), RangeResponse.parser());
        assertEquals(List.of(BANDWIDTH_PING, OTHER_PING), acknowledgedPings());
        assertEquals(List.of(OTHER_PING, BANDWIDTH_PING), acknowledgedPings());
    }

    /** With TLS, the rest of the call is then in the node's buffer, and the socket has no further event. */
    @Test
    void when_aLongCallComesTogetherWithThePreface_then_itIsAnswered() throws Exception {
        for (int length = 17_000; length < 60_000; length += 2_000) {
            client.http2.hold();
            client.http2.begin();
            client.http2.post(1, RawGrpc.PUT, "content-type", "application/grpc");
            client.send(1, putOf("long", "x".repeat(length)));
            client.end(1);
            try (Socket socket = TestTls.connect(node.port())) {
                socket.setSoTimeout(10_000);
                socket.setTcpNoDelay(true);
                socket.getOutputStream().write(client.http2.takeHeld().getBytes(StandardCharsets.ISO_8859_1));
                DataInputStream in = new DataInputStream(socket.getInputStream());
                int lengthAndType = in.readInt();
                while ((lengthAndType & 0xFF) != RawHttp2.DATA) {
                    in.skipNBytes(1L + Integer.BYTES + (lengthAndType >>> 8)); // flags, stream and payload
                    lengthAndType = in.readInt();
                }
            }
            RangeRequest get = RangeRequest.newBuilder().setKey(utf8("long")).build();
            assertEquals(
                    length,
                    client.call(RawGrpc.RANGE, get, RangeResponse.parser())
                            .getKvs(0)
                            .getValue()
                            .size());
        }
    }

    /** Sends a bandwidth ping and then another, and returns them in the order of their acknowledgements. */
    private List<String> acknowledgedPings() throws IOException {
        client.http2.send(
                RawHttp2.frame(RawHttp2.PING, 0, 0, BANDWIDTH_PING) + RawHttp2.frame(RawHttp2.PING, 0, 0, OTHER_PING));
        List<String> acknowledged = new ArrayList<>();
        while (acknowledged.size() < 2) {
            Frame ping = client.http2.await(RawHttp2.PING, 0);
            if (ping.flags() == RawHttp2.ACK) {
                acknowledged.add(new String(ping.payload(), StandardCharsets.ISO_8859_1));
            }
        }
        return acknowledged;
    }

    private int watch(String key) throws IOException {
        int call = client.begin(RawGrpc.WATCH);
        client.send(call, watchOf(key));
        return call;
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private void put(String key) throws IOException {
        client.put(putOf(key, "x"));
    }

    private boolean metric(String line) throws Exception {
        String get = "GET /metrics HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
        return RawHttp.exchange(node.port(), get).text().contains(line);
    }
}
