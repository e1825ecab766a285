package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.admin.LogPage;
import io.trivet.server.archive.Stamp;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node tells an archiver and an operator, before and after a restore. */
class ArchiveStatusTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    @Tag("gate")
    void when_aClusterIsRestored_then_itHasTheStampOfItsBackup_andItsArchiveIsNotComplete(@TempDir Path folder)
            throws Exception {
        try (TestNode node = TestNode.settled(folder);
                TrivetClient client =
                        TrivetClient.builder(node.uri("").toString()).build()) {
            String endpoint = "--endpoint=" + node.uri("");
            String backup = folder.resolve("backup").toString();
            client.put("k", "v");
            LogPage old = client.log(OptionalLong.empty(), false, TIMEOUT);
            run("snapshot", "save", backup, endpoint);
            client.reportArchive(old.incarnation(), null, null, TIMEOUT);
            assertTrue(run("status", endpoint).contains("\narchive: not complete"));
            client.reportArchive(old.incarnation(), "test/abc-7", Duration.ofHours(3), TIMEOUT);
            String status = run("status", endpoint);
            assertTrue(status.matches("(?s).*\narchive: complete up to [0-9-]+T[0-9:]+Z \\(3h ago\\)\n.*"), status);
            assertTrue(status.contains("\ntimeline: test/abc-7\n"), status);

            node.abandon();
            run("restore", backup, "--config=" + node.configFile(), "--move-aside", "--bump-revision=500");
            Stamp restored;
            try (Store store = Store.open(
                    node.config().dataDir().resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
                restored = Stamp.of(store);
            }
            node.start();
            node.awaitReady();

            assertEquals(
                    old.previous(), new LogPage.Previous(restored.index(), restored.term(), restored.wallMillis()));
            long revision = client.put("k", "new");
            LogPage page = client.log(OptionalLong.of(restored.index()), false, TIMEOUT);
            assertEquals(old.previous(), page.previous());
            assertNotEquals(old.incarnation(), page.incarnation());
            assertEquals(old.revision() + 501, revision);
            assertEquals(revision, page.revision());
            OptionalLong before = OptionalLong.of(restored.index() - 1);
            assertEquals(
                    "compacted",
                    assertThrows(TrivetException.class, () -> client.log(before, false, TIMEOUT))
                            .code());
            client.reportArchive(old.incarnation(), null, Duration.ZERO, TIMEOUT);
            assertTrue(run("status", endpoint).contains("\narchive: not complete for 3h\n"));
        }
    }

    private static String run(String... arguments) {
        return trivet(arguments).succeeds().all();
    }
}
