package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.etcd.StatusResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code etcdctl endpoint status} shows. */
@Tag("gate")
class EtcdStatusTest {
    @Test
    void when_aVoterIsHealthy_then_itsStatusHasEveryOtherField(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.settled(folder, "limits.max_store=3GiB")) {
            JsonNode status = new ObjectMapper()
                    .readTree(node.send("POST", "/v3/maintenance/status", "{}").body());
            assertEquals(
                    List.of("errors", "isLearner"),
                    StatusResponse.getDescriptor().getFields().stream()
                            .map(field -> field.getName())
                            .filter(name -> !status.has(name))
                            .toList());
            assertEquals(3L << 30, status.path("dbSizeQuota").asLong());
            assertEquals("3.5.0", status.path("storageVersion").asText());
            assertTrue(status.path("dbSize").asLong() > 0, "etcdctl 3.6 divides by it");
        }
    }
}
