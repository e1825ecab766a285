package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.RawGrpc.Received;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Long messages of gRPC that need more memory than there is. */
@Tag("gate")
class EtcdUploadTest {
    private static final String PUT = RawGrpc.text(put(1_000_000));
    private static final int FRAME_BYTES = 16_000;

    @Test
    void when_aConnectionBeginsMany_then_othersAreServed_andEachOfItsOwnInTurn(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.settled(folder, "limits.max_value=1MiB", "limits.max_inflight_bytes=8MiB");
                RawGrpc many = new RawGrpc(node.port());
                RawGrpc other = new RawGrpc(node.port())) {
            Set<Integer> paused = new HashSet<>();
            for (int i = 0; i < 20; i++) {
                int stream = many.begin(RawGrpc.PUT);
                many.http2.send(RawHttp2.DATA, 0, stream, PUT.substring(0, 2)); // not even its length
                paused.add(stream);
            }
            node.awaitMetric("trivet_http_requests_in_flight 21.0");
            for (int stream : paused) {
                many.http2.send(RawHttp2.DATA, 0, stream, PUT.substring(2, FRAME_BYTES));
            }

            CompletableFuture<Long> served = CompletableFuture.supplyAsync(
                    () -> assertDoesNotThrow(() -> other.put(put(1_000_000))), task -> new Thread(task).start());

            for (int ended = 0; ended < 20; ) {
                RawHttp2.Frame frame = many.http2.next();
                ended += frame.endsStream() ? 1 : 0;
                if (frame.type() == RawHttp2.WINDOW_UPDATE
                        && ByteBuffer.wrap(frame.payload()).getInt() > FRAME_BYTES
                        && paused.remove(frame.stream())) {
                    sendRest(many, frame.stream());
                }
            }
            served.join();
            RangeRequest get = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .build();
            assertEquals(
                    21,
                    other.call(RawGrpc.RANGE, get, RangeResponse.parser())
                            .getKvs(0)
                            .getVersion());
        }
    }

    @Test
    void when_uploadsPause_then_theyGiveWay_andGoOnLater(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.settled(folder, "limits.max_value=1MiB", "limits.max_inflight_bytes=8MiB");
                RawGrpc paused = new RawGrpc(node.port());
                RawGrpc other = new RawGrpc(node.port())) {
            int[] streams = new int[3];
            for (int i = 0; i < streams.length; i++) {
                streams[i] = paused.begin(RawGrpc.PUT);
                paused.http2.send(RawHttp2.DATA, 0, streams[i], PUT.substring(0, FRAME_BYTES));
                paused.http2.await(RawHttp2.WINDOW_UPDATE, streams[i]);
            }

            long revision = other.put(put(1_000_000));

            for (int stream : streams) {
                sendRest(paused, stream);
            }
            for (int ended = 0; ended < streams.length; ) {
                ended += paused.http2.next().endsStream() ? 1 : 0;
            }
            assertEquals(revision + streams.length + 1, other.put(put(1)));
        }
    }

    /** Stalled uploads take turns, three at a time, each for the whole timeout. */
    @Test
    void when_aMessageWaitsForMemory_then_thatIsNotTheClientsTime(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.settled(
                        folder,
                        "limits.max_value=1MiB",
                        "limits.max_inflight_bytes=8MiB",
                        "http.request_body_timeout=1s");
                RawGrpc client = new RawGrpc(node.port())) {
            long begun = System.nanoTime();
            for (int i = 0; i < 7; i++) {
                client.http2.send(RawHttp2.DATA, 0, client.begin(RawGrpc.PUT), PUT.substring(0, FRAME_BYTES));
            }

            for (int ended = 0; ended < 7; ) {
                ended += client.http2.next().endsStream() ? 1 : 0;
            }

            assertTrue(System.nanoTime() - begun >= Duration.ofSeconds(3).toNanos(), "one was refused before its turn");
        }
    }

    /** Undertow stops reading a connection on which 16 buffers are unread. */
    @Test
    void when_streamsBeginWhileBodiesWait_then_theyAreServed(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.settled(folder, "limits.max_value=1MiB", "limits.max_inflight_bytes=8MiB");
                RawGrpc client = new RawGrpc(node.port())) {
            String small = RawGrpc.text(put(60_000));
            for (int i = 0; i < 100; i++) {
                client.http2.send(RawHttp2.DATA, 0, client.begin(RawGrpc.PUT), small.substring(0, FRAME_BYTES));
            }
            int watch = client.begin(RawGrpc.WATCH);
            client.send(watch, RawGrpc.watchOf("k"));

            Received first = client.next();
            assertEquals(watch, first.stream(), "not only once the bodies have timed out");
            assertTrue(first.as(WatchResponse.parser()).getCreated());
        }
    }

    /** Its length on the wire says nothing of its memory. */
    @Test
    void when_bodiesAreCompressed_then_theirWindowsGrowWithWhatTheyHaveSent(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.settled(folder, "limits.max_value=1MiB", "limits.max_inflight_bytes=8MiB");
                RawGrpc client = new RawGrpc(node.port())) {
            for (int i = 0; i < 20; i++) {
                int stream = client.begin(RawGrpc.PUT, "grpc-encoding", "gzip");
                client.http2.send(RawHttp2.DATA, 0, stream, "\1" + PUT.substring(1, FRAME_BYTES));
            }
            int last = client.request(RawGrpc.PUT, put(1));

            int opened = 0;
            for (RawHttp2.Frame frame = client.http2.next(); frame.stream() != last; frame = client.http2.next()) {
                if (frame.type() == RawHttp2.WINDOW_UPDATE && frame.stream() > 0) {
                    assertTrue(ByteBuffer.wrap(frame.payload()).getInt() <= 2 * FRAME_BYTES);
                    opened++;
                }
            }
            assertEquals(20, opened, "none waits for another");
        }
    }

    private static void sendRest(RawGrpc client, int stream) throws IOException {
        for (int at = FRAME_BYTES; at < PUT.length(); at += FRAME_BYTES) {
            client.http2.send(RawHttp2.DATA, 0, stream, PUT.substring(at, Math.min(PUT.length(), at + FRAME_BYTES)));
        }
        client.end(stream);
    }

    private static PutRequest put(int bytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
    }
}
