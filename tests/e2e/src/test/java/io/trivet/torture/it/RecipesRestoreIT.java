package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Cache;
import io.trivet.client.Election;
import io.trivet.client.KeyValue;
import io.trivet.client.Lease;
import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.Range;
import io.trivet.client.Registration;
import io.trivet.client.TrivetClient;
import io.trivet.junit.TrivetCluster;
import io.trivet.junit.TrivetNode;
import io.trivet.testing.Poll;
import java.io.IOException;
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
    /** Longer than the restore, so that no lease expires meanwhile. */
    private static final Duration TTL = Duration.ofSeconds(30);

    private static void save(TrivetClient client, Path backup) throws IOException {
        try (OutputStream out = Files.newOutputStream(backup)) {
            client.backup(out);
        }
    }

    private static void restore(TrivetCluster trivet, Path backup) throws Exception {
        TrivetNode node = trivet.leader();
        node.kill();
        Backups.restore(backup, node.configFile(), "--move-aside").checked();
        node.start();
    }

    /** The predecessor's lease outlasts the test, so only a repair can replace its record. */
    @Test
    void when_aRestoreBringsBackAPredecessorsRecord_then_itIsReplaced(@TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup");
        try (TrivetCluster trivet = TrivetCluster.nodes(1);
                TrivetClient client = TrivetClient.builder(trivet.endpoints()).build()) {
            Registration predecessor = client.register("web/a", "old", o -> o.ttl(Duration.ofHours(1)));
            save(client, backup);
            predecessor.close();
            client.register("web/a", "new");

            restore(trivet, backup);

            Poll.until(() -> client.get("web/a").orElseThrow().text().equals("new"));
        }
    }

    @Test
    void when_aRestoreUndoesTheLossOfAKey_then_itIsRegisteredWithItsLatestValue(@TempDir Path directory)
            throws Exception {
        Path backup = directory.resolve("backup");
        try (TrivetCluster trivet = TrivetCluster.nodes(1);
                TrivetClient client = TrivetClient.builder(trivet.endpoints()).build()) {
            Registration me = client.register("web/a", "old", o -> o.ttl(TTL));
            save(client, backup);
            Lease other = client.lease(TTL);
            client.put("web/a", "taken", o -> o.lease(other));
            assertThrows(OutcomeUnknownException.class, () -> me.update("new"));
            assertEquals(Registration.State.LOST, me.state());

            restore(trivet, backup);

            Poll.until(() -> me.state() == Registration.State.REGISTERED);
            assertEquals("new", client.get("web/a").orElseThrow().text());
        }
    }

    @Test
    void when_anOlderBackupIsRestored_then_allRecipesRecover(@TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup");
        BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
        try (TrivetCluster trivet = TrivetCluster.nodes(1);
                TrivetClient client = TrivetClient.builder(trivet.endpoints()).build()) {
            Registration updated = client.register("web/a", "old", o -> o.ttl(TTL));
            Registration closed = client.register("web/c", "closed", o -> o.ttl(TTL));
            client.put("config/a", "old");
            save(client, backup);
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

            restore(trivet, backup);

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
