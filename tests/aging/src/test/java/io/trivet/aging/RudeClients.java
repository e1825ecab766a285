package io.trivet.aging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.WatchCancelRequest;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.Node;
import io.trivet.testing.RawHttp2;
import io.trivet.torture.client.KvClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Clients that finish nothing that they begin. */
final class RudeClients {
    private static final int ETCD_STREAM = 1;
    private static final int GRPC_HEADER_BYTES = 5;

    private final Cluster cluster;
    private final KvClient plain;

    /** The one connection of all cancels. It is never opened again. */
    private final RawHttp2 lasting;

    /** Starts so late that a year nearly uses up the stream IDs. */
    private int stream = Integer.MAX_VALUE - 41_000;

    private int aborted;

    RudeClients(Cluster cluster) throws IOException {
        this.cluster = cluster;
        plain = new KvClient(KvClient.httpClient(Runnable::run), withoutTls(cluster.first())).with(Cluster.ROOT_TOKEN);
        lasting = RawHttp2.connect(cluster.first().endpoint(), Cluster.ROOT_TOKEN);
        lasting.post(ETCD_STREAM, "/etcdserverpb.Watch/Watch", "content-type", "application/grpc", "te", "trailers");
        lasting.openWindow(0, 1 << 30);
        lasting.openWindow(ETCD_STREAM, 1 << 30);
    }

    private static URI withoutTls(Node node) {
        return URI.create("http://" + node.endpoint().getAuthority());
    }

    CompletableFuture<?> abandonLease() {
        return plain.postAsync(
                        "/v1/leases", Map.of("ttl", "1h"), UUID.randomUUID().toString(), Duration.ofMinutes(1))
                .thenAccept(reply -> assertTrue(reply.ok(), reply::toString));
    }

    /** Aborts connections at each stage of a request. Few use TLS, as a handshake costs as much as twenty of the others. */
    void abortConnections(int count, String token) throws IOException {
        String head = " HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + token + "\r\n";
        for (int i = 0; i < count; i++, aborted++) {
            Node node = cluster.nodes().get(aborted % cluster.nodes().size());
            String key = "aborted/" + aborted;
            switch (aborted % 8) {
                case 0 -> reset(node, "", false);
                case 1 -> reset(node, "\026\003\001\002\000\001", false); // the start of a ClientHello
                case 2 -> reset(node, "GET /v1/kv/" + key + head, false);
                case 3 ->
                    reset(
                            node,
                            "PUT /v1/kv/" + key + head + "Expect: 100-continue\r\nContent-Length: 99999\r\n\r\n",
                            true);
                case 4 -> reset(node, "GET /v1/kv/" + key + "?wait=60s" + head + "\r\n", false);
                case 5 -> reset(node, "GET /v1/watch?prefix=" + key + head + "\r\n", true);
                default -> abortStreams(aborted % 64 == 7 ? node.endpoint() : withoutTls(node), token, key);
            }
        }
    }

    private static void reset(Node node, String request, boolean awaitsResponse) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), node.endpoint().getPort())) {
            socket.setSoLinger(true, 0);
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            if (awaitsResponse) {
                String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.ISO_8859_1);
                assertTrue(status.matches("HTTP/1.1 [12]00"), status);
            }
        }
    }

    private static void abortStreams(URI node, String token, String key) throws IOException {
        try (RawHttp2 http = RawHttp2.connect(node, token)) {
            http.send(RawHttp2.DATA, 0, http.request("PUT", "/v1/kv/" + key, 99_999), "the first bytes");
            http.request("GET", "/v1/kv/" + key + "?wait=60s", 0);
            assertTrue(http.await(RawHttp2.HEADERS, http.request("GET", "/v1/watch?prefix=" + key, 0))
                    .isOk());
        }
    }

    /** Resets streams, and cancels as many watches in one stream of etcd's API. */
    void cancel(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            stream += 2;
            String key = "canceled/" + stream;
            if (i % 2 == 0) {
                lasting.get(stream, "/v1/watch?prefix=" + key);
                assertTrue(lasting.await(RawHttp2.HEADERS, stream).isOk());
            } else {
                lasting.get(stream, "/v1/kv/" + key + "?wait=60s");
            }
            WatchResponse watch = call(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))));
            assertTrue(watch.getCreated() && !watch.getCanceled(), watch::toString);
            lasting.reset(stream);
            assertTrue(call(WatchRequest.newBuilder()
                            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watch.getWatchId())))
                    .getCanceled());
        }
    }

    private WatchResponse call(WatchRequest.Builder request) throws IOException {
        ByteString message = request.build().toByteString();
        lasting.send(
                RawHttp2.DATA,
                0,
                ETCD_STREAM,
                "\0\0\0\0" + (char) message.size() + message.toString(StandardCharsets.ISO_8859_1));
        byte[] response = lasting.await(RawHttp2.DATA, ETCD_STREAM).payload();
        return WatchResponse.parseFrom(Arrays.copyOfRange(response, GRPC_HEADER_BYTES, response.length));
    }
}
