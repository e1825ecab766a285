package io.trivet.torture.takeover;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.NodeProcess;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A token that may operate, and is revoked just before the quorum is lost. It must neither plan a takeover, nor work
 * after one.
 */
record RevokedToken(String secret) {

    /**
     * Creates and revokes a token, and returns once the nodes that will survive have the revocation. Empty if the
     * cluster requires no tokens.
     */
    static Optional<RevokedToken> make(Sites sites) {
        KvClient client = sites.lost().get(0).client();
        if (client.with("unknown").call("GET", "/v1/cluster").ok()) {
            return Optional.empty();
        }
        Map<String, Object> wanted = Map.of("allow", List.of(Map.of("access", "operate")));
        JsonNode token = Poll.untilPresent(
                "a token",
                Sites.TIMEOUT,
                () -> client.post("/v1/auth/tokens", wanted) instanceof Reply.Response response && response.ok()
                        ? Optional.of(response.json())
                        : Optional.empty());
        String path = "/v1/auth/tokens/" + token.path("id").asText();
        Poll.until(
                "the token is revoked",
                Sites.TIMEOUT,
                () -> client.call("DELETE", path).status() == 404);
        for (NodeProcess node : sites.survivors()) {
            Poll.until(
                    node + " knows that",
                    Sites.TIMEOUT,
                    () -> node.client().call("GET", path).status() == 404);
        }
        return Optional.of(new RevokedToken(token.path("token").asText()));
    }

    /** Reports a violation if the node accepts a call with this token. */
    Optional<String> check(NodeProcess node, String path) {
        return node.client().with(secret).call("GET", path).ok()
                ? Optional.of(node + " has allowed " + path + " for a revoked token")
                : Optional.empty();
    }
}
