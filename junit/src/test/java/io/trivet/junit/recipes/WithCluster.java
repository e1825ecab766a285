package io.trivet.junit.recipes;

import io.trivet.client.KeyValue;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetClientBuilder;
import io.trivet.junit.TrivetCluster;
import io.trivet.junit.TrivetLink;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** A node for each test, with a client whose network can fail, and one whose network works. */
@Tag("gate:api")
abstract class WithCluster {
    static final String ROOT_TOKEN = "the-root-token";

    /** Long enough that a busy machine does not miss a renewal. */
    static final Duration TTL = Duration.ofSeconds(3);

    final TrivetCluster trivet = TrivetCluster.nodes(1)
            .set("auth.root_token", ROOT_TOKEN)
            .set("raft.election_timeout", "200ms")
            .set("limits.max_value", "1KiB")
            .set("limits.max_operations", 40);
    final TrivetLink link = trivet.link();
    final TrivetClient linked = builder(link.endpoints()).timeout(TTL).build();
    final TrivetClient direct = builder(trivet.endpoints()).build();

    static TrivetClientBuilder builder(String... endpoints) {
        return TrivetClient.builder(endpoints).token(ROOT_TOKEN);
    }

    @AfterEach
    void close() {
        linked.close();
        direct.close();
        trivet.close();
    }

    /** Returns a key's value in the cluster, or "missing". */
    String stored(String key) {
        return direct.get(key).map(KeyValue::text).orElse("missing");
    }
}
