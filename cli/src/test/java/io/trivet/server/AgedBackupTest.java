package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.Poll;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases up to 0.8.0 kept a table file for each flush of ascending keys. */
@Tag("gate")
class AgedBackupTest {
    private static final int FLUSHES = 600;

    @TempDir
    private Path folder;

    @Test
    void when_anAgedBackupIsRestored_then_theStoreAndItsSnapshotHealWithoutAWrite() throws Exception {
        Path backup = agedBackup();
        try (TestNode node = TestNode.ready(folder.resolve("node"))) {
            node.abandon();
            Run.trivet("restore", backup.toString(), "--config=" + node.configFile(), "--move-aside")
                    .succeeds();
            File data = node.config().dataDir().toFile();
            assertTrue(files(data) > 2 * FLUSHES);

            node.start();
            node.awaitReady();

            Poll.until("the files are merged", () -> files(data) < 100);
            assertEquals(FLUSHES, node.metric("trivet_store_keys"));
            assertEquals("1300", node.send("GET", "/v1/kv/1300", null).body());
        }
    }

    /** Only a node merges tables, so a store alone ages as it did then. */
    private Path agedBackup() throws IOException {
        Path checkpoint = folder.resolve("checkpoint");
        try (Store store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            apply(store, new Command.RaiseLevel(Level.BACKUP_PERMISSION));
            for (int i = 0; i < FLUSHES; i++) {
                byte[] key = String.valueOf(1_000 + i).getBytes(StandardCharsets.UTF_8);
                apply(store, new Command.Put(key, key, "text/plain", Condition.ALWAYS));
                store.flush();
            }
            store.checkpoint(checkpoint);
        }
        CheckpointManifest.write(checkpoint, "0.8.0", Instant.now());
        Path backup = folder.resolve("aged.trivet");
        try (OutputStream out = Files.newOutputStream(backup)) {
            BackupFile.write(checkpoint, out);
        }
        return backup;
    }

    private static void apply(Store store, Command command) {
        byte[] entry = ProposalCodec.encode(new Proposal(1, command));
        store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(entry))));
    }

    private static int files(File tree) {
        File[] inside = tree.listFiles();
        return inside == null
                ? 1
                : Arrays.stream(inside).mapToInt(AgedBackupTest::files).sum();
    }
}
