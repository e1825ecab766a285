package io.trivet.torture.it;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bodies of the largest size, whose trees or messages would not fit into the heap of their node. */
@Tag("gate:limits")
class BodyShapeIT {
    private static final int BYTES = 8_000_000;
    private static final String GATEWAY = "/v3/kv/txn";
    private static final String TOO_MANY = "too many operations in txn request";
    private static final String TOO_LARGE = "request is too large";

    /** The tag of {@code TxnRequest.success}, and the length 0. */
    private static final String EMPTY_OPERATION = "\u0012\0";

    @AutoClose
    private final HttpClient http =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();

    @AutoClose
    private final LocalCluster cluster =
            Clusters.start(ClusterSpec.of("body-shapes", 1).withJavaOptions("-Xmx128m"));

    private final NodeProcess node = cluster.nodes().getFirst();

    @Test
    void when_heapIs128MiB_then_noShapeOfABodyEndsTheNode() throws Exception {
        send(HttpRequest.newBuilder(node.http().resolve("/livez"))); // upgrades the connection to HTTP/2
        sendToV1();
        sendToGateway();
        sendOverGrpc();
        Steps.put(node, "after", "all");
        assertEquals("all", Steps.get(node, "after"));
    }

    private void sendToV1() throws Exception {
        String empty = "[" + "{},".repeat(BYTES / 3) + "{}]";
        expect("too_many_operations", "/v1/txn", "{'then':" + empty + "}");
        expect("then[0] has too many", "/v1/txn", "{'then':[{'op':" + empty + "}]}");
        expect("other is not known", "/v1/txn", "{'other':" + empty + "}");
        expect("Token count", "/v1/locks/a", "{'ttl':" + empty + "}");
        expect("Token count", "/set", "{'key':" + empty + "}");

        String relations = "{'lt':1,'le':1,'gt':1,'ge':1,'ne':1}";
        String comparisons =
                "{'key':'" + "k".repeat(32_000) + "','version':%s,'mod_revision':%<s}".formatted(relations);
        expect("value_too_large", "/v1/txn", "{'compare':" + list(240, _ -> comparisons) + "}");

        String value = "v".repeat(1_500_000);
        String puts = list(5, i -> "{'op':'put','key':'" + i + "','value':'" + value + "'}");
        expect("\"succeeded\":true", "/v1/txn", "{'then':" + puts + "}");
    }

    private void sendToGateway() throws Exception {
        expect(
                TOO_MANY,
                GATEWAY,
                "{'success':" + list(350_000, _ -> "{'request_put':{'key':'a2V5','value':''}}") + "}");
        String nested = "{'request_txn':{'compare':" + list(2_900, _ -> "{}") + "}}";
        expect(TOO_LARGE, GATEWAY, "{'success':" + list(1_800, _ -> nested) + "}");
        String zeros = "[" + "0,".repeat(BYTES) + "0]";
        expect("other is not a field", GATEWAY, "{'other':" + zeros + "}");
        expect("php-etcd-client is not a field", GATEWAY, "{'php-etcd-client':" + zeros + "}");
        expect("more than one message", GATEWAY, "{}".repeat(BYTES));
        expect("base64", GATEWAY, "{'compare':[{'key':'" + "A".repeat(2 * BYTES) + "€'}]}");
        expect("whole number", GATEWAY, "{'compare':[{'version':'" + "1".repeat(2 * BYTES) + "'}]}");

        String value = "A".repeat(2_000_000);
        String puts = list(8, i -> "{'request_put':{'key':'AAA" + i + "','value':'" + value + "'}}");
        expect("\"succeeded\":true", GATEWAY, "{'success':" + puts + "}");
    }

    private void sendOverGrpc() throws Exception {
        byte[] operations = EMPTY_OPERATION.repeat(BYTES / 2).getBytes(ISO_8859_1);
        assertEquals("etcdserver: " + TOO_MANY, grpcError(false, operations));
        assertEquals("etcdserver: " + TOO_MANY, grpcError(true, gzip(operations)));

        String nested = field(2, field(4, EMPTY_OPERATION.repeat(2_900)));
        assertEquals(
                "etcdserver: " + TOO_LARGE,
                grpcError(false, nested.repeat(1_350).getBytes(ISO_8859_1)));

        String unknownGroup = "{|"; // the start and the end of field 15
        assertEquals("", grpcError(false, unknownGroup.repeat(BYTES / 2).getBytes(ISO_8859_1)));
    }

    private static String list(int length, IntFunction<String> item) {
        return IntStream.range(0, length).mapToObj(item).collect(Collectors.joining(",", "[", "]"));
    }

    /** Encodes a field of protobuf with up to 16,383 bytes. */
    private static String field(int number, String bytes) {
        return "%c%c%c%s".formatted((number << 3) | 2, (bytes.length() & 0x7F) | 0x80, bytes.length() >> 7, bytes);
    }

    private static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(plain);
        }
        return packed.toByteArray();
    }

    private void expect(String inResponse, String path, String json) throws InterruptedException {
        String response =
                send(post(path, json.replace('\'', '"').getBytes(UTF_8))).body();
        assertTrue(response.contains(inResponse), response);
    }

    /** Sends a transaction, and returns the text of its error; empty if it succeeds. */
    private String grpcError(boolean isCompressed, byte[] message) throws InterruptedException {
        byte[] body = ByteBuffer.allocate(5 + message.length)
                .put((byte) (isCompressed ? 1 : 0))
                .putInt(message.length)
                .put(message)
                .array();
        HttpResponse<String> response = send(post("/etcdserverpb.KV/Txn", body)
                .header("Content-Type", "application/grpc")
                .header("grpc-encoding", "gzip"));
        assertEquals(200, response.statusCode());
        return response.headers().firstValue("grpc-message").orElse("");
    }

    private HttpRequest.Builder post(String path, byte[] body) {
        return HttpRequest.newBuilder(node.http().resolve(path))
                .timeout(Duration.ofSeconds(60))
                .POST(BodyPublishers.ofByteArray(body));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws InterruptedException {
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (IOException e) {
            throw new AssertionError("there is no response; the node's log ends:\n" + node.logTail(), e);
        }
    }
}
