package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Cache;
import io.trivet.client.Election;
import io.trivet.client.KeyValue;
import io.trivet.client.Range;
import io.trivet.client.Registration;
import io.trivet.client.TrivetClient;
import io.trivet.junit.TrivetCluster;
import io.trivet.junit.TrivetNode;
import io.trivet.testing.Poll;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore takes the cluster back to a time before some of what the Java client's recipes have written. */
@Tag("gate:api")
class RecipesRestoreIT {
    /** Longer than the restore, so that the lease survives it, and only the check of the records can notice. */
    private static final Duration TTL = Duration.ofSeconds(30);

    @Test
    void when_anOlderBackupIsRestored_then_allRecipesRecover(@TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup");
        BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
        try (TrivetCluster trivet = TrivetCluster.nodes(1);
                TrivetClient client = TrivetClient.builder(trivet.endpoints()).build()) {
            Registration updated = client.register("web/a", "old", o -> o.ttl(TTL));
            Registration closed = client.register("web/c", "closed", o -> o.ttl(TTL));
            client.put("config/a", "old");
            try (OutputStream out = Files.newOutputStream(backup)) {
                client.backup(out);
            }
            updated.update("new");
            closed.close();
            client.register("web/b", "new", o -> o.ttl(TTL));
            client.put("config/a", "new");
            client.put("config/b", "new");
            Cache config = client.cache(Range.prefix("config/"));
            Election election = client.elect("leader", "ann", lock -> {
                tokens.add(lock.token());
                new CountDownLatch(1).await();
            });
            long before = tokens.take();

            TrivetNode node = trivet.leader();
            node.kill();
            Backups.restore(backup, node.configFile(), "--move-aside").checked();
            node.start();

            config.sync();
            assertEquals(
                    List.of("config/a"), List.copyOf(config.snapshot().records().keySet()));
            assertEquals("old", config.get("config/a").orElseThrow().text());
            assertTrue(tokens.take() > before);
            assertEquals(Optional.of("ann"), election.leader());
            Poll.until(() -> client.stream(Range.prefix("web/"))
                    .map(KeyValue::text)
                    .toList()
                    .equals(List.of("new", "new")));
        }
    }
}
