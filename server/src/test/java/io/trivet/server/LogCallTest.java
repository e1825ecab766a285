package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.TrivetClient;
import io.trivet.client.admin.LogPage;
import io.trivet.statemachine.command.ProposalCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code GET /v1/log} on one node, through the Java client. */
class LogCallTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    @Test
    void when_aWriteIsAcknowledged_then_theNextPageHasIt() throws Exception {
        try (TestNode node = TestNode.settled(folder);
                TrivetClient client =
                        TrivetClient.builder(node.uri("").toString()).build()) {
            LogPage start = client.log(OptionalLong.empty(), false, TIMEOUT);
            long revision = client.put("a", "1");

            LogPage page = client.log(OptionalLong.of(start.last()), false, TIMEOUT);

            assertEquals(List.of(), start.entries());
            assertEquals("test", page.cluster());
            assertEquals(start.previous(), page.previous());
            assertEquals(revision, page.revision());
            assertTrue(page.isExact());
            assertFalse(page.hasMore());
            assertTrue(ProposalCodec.decode(page.entries().get(0).writes()).wallMillis() > 0);
            client.reportArchive(page.incarnation(), Duration.ofSeconds(1), TIMEOUT);
        }
    }
}
