package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.trivet.etcd.LeaderRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class RefusedStreamTest {
    private static final String ROOT = "root-token-for-refused-streams";

    /** Together, the names are larger than the quota for streams. */
    @Test
    void when_observersAreDenied_then_theyLeaveTheirMemoryToOthers(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.withHeapShare(folder, 48 << 20)) {
            node.restartWith("auth.root_token=" + ROOT);
            String allow = "{\"allow\":[{\"access\":\"read\",\"prefix\":\"mine/\"}]}";
            String created = node.send("POST", "/v1/auth/tokens", allow, "Authorization", "Bearer " + ROOT)
                    .body();
            String token = new ObjectMapper().readTree(created).path("token").asText();
            LeaderRequest foreign = LeaderRequest.newBuilder()
                    .setName(ByteString.copyFromUtf8("x".repeat(15_000)))
                    .build();
            try (RawGrpc client = new RawGrpc(node.port())) {
                for (int i = 0; i < 500; i++) {
                    int call = client.request("/v3electionpb.Election/Observe", foreign, "token", token);
                    assertEquals(
                            "7 etcdserver: permission denied", client.next(call).end());
                }
            }
        }
    }
}
