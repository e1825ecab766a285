package io.trivet.server;

import static io.trivet.server.RawGrpc.watchOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.etcd.AuthenticateRequest;
import io.trivet.etcd.AuthenticateResponse;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.RawHttp.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What etcd's clients are told by a node that has lost its leader: on these answers they go on elsewhere, or give up for good. */
@Tag("release:etcd")
class EtcdWithoutLeaderTest {
    private static final String ROOT = "root-token-of-the-tests";

    @TempDir
    private Path folder;

    @Test
    void when_aNodeLosesItsLeader_then_watchesThatWantOneEnd_keepAlivesAreUnavailable_andClientsCanStillLogIn()
            throws Exception {
        try (TestCluster cluster = new TestCluster(folder, ROOT, "raft.election_timeout=1s")) {
            String body = "{\"name\":\"app\",\"allow\":[{\"access\":\"write\",\"prefix\":\"\"}]}";
            Answer made = cluster.ask(0, "POST", "/v1/auth/tokens", body, "Authorization", "Bearer " + ROOT);
            while (made.status() >= 500) { // a busy machine may elect a leader just now
                made = cluster.ask(0, "POST", "/v1/auth/tokens", body, "Authorization", "Bearer " + ROOT);
            }
            String secret =
                    new ObjectMapper().readTree(made.text()).path("token").textValue();
            try (RawGrpc client = new RawGrpc(cluster.port(0))) {
                int watch = watch(client, "hasleader", "true", "token", secret);
                cluster.stop(1);
                cluster.stop(2);
                assertEquals("14 etcdserver: no leader", client.next(watch).end());

                AuthenticateRequest login = AuthenticateRequest.newBuilder()
                        .setName("app")
                        .setPassword(secret)
                        .build();
                assertEquals(
                        secret,
                        client.call(RawGrpc.AUTHENTICATE, login, AuthenticateResponse.parser())
                                .getToken());
            }
            CompletableFuture<Answer> renewed = post(cluster, "/v3/lease/keepalive", "{\"ID\":\"7\"}", secret);
            CompletableFuture<Answer> put = post(cluster, "/v3/kv/put", "{\"key\":\"aw==\"}", secret);
            CompletableFuture<Answer> ours = post(cluster, "/v1/kv/prefix/", "value", "Bearer " + secret);
            assertSame(
                    ours.join(),
                    CompletableFuture.anyOf(renewed, put, ours).join(),
                    "Patroni asks another node only when this one does not answer");
            assertEquals(503, ours.join().status());
            assertEquals(503, put.join().status());
            Answer keepAlive = renewed.join();
            JsonNode error = new ObjectMapper().readTree(keepAlive.text()).path("error");
            assertEquals(503, keepAlive.status(), keepAlive::text);
            assertEquals(14, error.path("grpc_code").intValue(), "Patroni asks the next node on this one only");
        }
    }

    private static CompletableFuture<Answer> post(TestCluster cluster, String path, String body, String token) {
        return OwnThread.call(() -> cluster.ask(0, "POST", path, body, "Authorization", token));
    }

    private static int watch(RawGrpc client, String... metadata) throws IOException {
        int call = client.begin(RawGrpc.WATCH, metadata);
        client.send(call, watchOf("k"));
        assertTrue(client.next(call).as(WatchResponse.parser()).getCreated());
        return call;
    }
}
