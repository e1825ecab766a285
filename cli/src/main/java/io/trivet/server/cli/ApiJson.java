package io.trivet.server.cli;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.http.CallResult;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.Endpoints;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;

/** A node's responses as it sends them, so that {@code --json} has every field of the HTTP API. */
record ApiJson(Endpoints endpoints, URI node) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final ObjectMapper JSON =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    ObjectNode get(String path) throws ClusterException, IOException {
        CallResult response = endpoints.get(node, path, TIMEOUT).join();
        if (response.status() != 200) {
            throw new ClusterException(response.sentence());
        }
        return JSON.readValue(response.body(), ObjectNode.class);
    }

    /** One line of ASCII, which is the same in every locale. */
    static String line(JsonNode json) throws IOException {
        return JSON.writeValueAsString(json);
    }
}
