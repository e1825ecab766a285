package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.trivet.etcd.AuthRoleListResponse;
import io.trivet.etcd.LeaseTimeToLiveRequest;
import io.trivet.etcd.LeaseTimeToLiveResponse;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists that are too long to be sent whole arrive complete and in order. */
class PagedResponsesTest {
    private static final String ROOT = "the-root-token-of-this-test-0123456789abcdef";
    private static final String LONG = "k".repeat(30_000);
    private static final ObjectMapper JSON = new ObjectMapper();

    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = TestNode.settled(directory, "auth.root_token=" + ROOT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String send(String method, String path, String body) {
        HttpResponse<String> response = node.send(
                method, path, body == null ? null : body.replace('\'', '"'), "Authorization", "Bearer " + ROOT);
        assertTrue(response.statusCode() < 300, response.body());
        return response.body();
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    @Test
    void when_leaseHasLongKeys_then_eachApiReturnsAll() throws Exception {
        send("POST", "/v3/lease/grant", "{'ID':7,'TTL':600}");
        List<ByteString> keys = new ArrayList<>();
        for (int i = 10; i < 60; i++) { // every third is not UTF-8
            keys.add(ByteString.copyFromUtf8(i + LONG).concat(ByteString.fromHex(i % 3 == 0 ? "ff" : "")));
            send("POST", "/v3/kv/put", "{'lease':7,'key':'" + base64(keys.getLast()) + "'}");
        }

        JsonNode lease = JSON.readTree(send("GET", "/v1/leases/7", null));
        assertEquals(
                keys.stream()
                        .filter(ByteString::isValidUtf8)
                        .map(ByteString::toStringUtf8)
                        .toList(),
                texts(lease.get("keys")));
        assertEquals(
                keys.stream()
                        .filter(key -> !key.isValidUtf8())
                        .map(PagedResponsesTest::base64)
                        .toList(),
                texts(lease.get("keys_base64")));

        LeaseTimeToLiveResponse.Builder inJson = LeaseTimeToLiveResponse.newBuilder();
        JsonFormat.parser().merge(send("POST", "/v3/lease/timetolive", "{'ID':7,'keys':true}"), inJson);
        assertEquals(keys, inJson.getKeysList());
        assertEquals(600, inJson.getGrantedTTL());

        try (RawGrpc grpc = new RawGrpc(node.port())) {
            var request =
                    LeaseTimeToLiveRequest.newBuilder().setID(7).setKeys(true).build();
            int call = grpc.request("/etcdserverpb.Lease/LeaseTimeToLive", request, "token", ROOT);
            LeaseTimeToLiveResponse response = grpc.next(call).as(LeaseTimeToLiveResponse.parser());
            assertEquals(keys, response.getKeysList());
            assertEquals(600, response.getGrantedTTL());
            assertEquals("0 ", grpc.next(call).end());
        }
    }

    @Test
    void when_rolesHaveLongNames_then_allAreListed() throws Exception {
        List<String> roles =
                IntStream.range(0, 8).mapToObj(i -> i + "[" + LONG + "]").toList();
        roles.forEach(role -> send("POST", "/v3/auth/role/add", "{'name':'" + role + "'}"));

        AuthRoleListResponse.Builder listed = AuthRoleListResponse.newBuilder();
        JsonFormat.parser().merge(send("POST", "/v3/auth/role/list", "{}"), listed);
        assertEquals(roles, listed.getRolesList());
        RawHttp.Answer beforeClose =
                RawHttp.ask(node.port(), "POST", "/v3/auth/role/list", "{}", "Authorization", "Bearer " + ROOT);
        assertEquals("chunked", beforeClose.header("Transfer-Encoding"), "its client can tell an abort from the end");
    }

    @Test
    void when_tokensHaveLongPermissions_then_allAreListed() throws Exception {
        String allow = "[{'access':'read','key':'" + LONG + "'},{'access':'write','prefix':'" + LONG + "'}]";
        for (int i = 0; i < 4; i++) {
            send("POST", "/v1/auth/tokens", "{'ttl':'1h','allow':" + allow + "}");
        }

        JsonNode tokens = JSON.readTree(send("GET", "/v1/auth/tokens", null)).get("tokens");
        assertEquals(4, tokens.size());
        for (JsonNode token : tokens) {
            assertEquals(JSON.readTree(allow.replace('\'', '"')), token.get("allow"));
            assertEquals("1h", token.get("ttl").asText());
        }
    }
}
