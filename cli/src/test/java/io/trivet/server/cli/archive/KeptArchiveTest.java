package io.trivet.server.cli.archive;

import static io.trivet.server.archive.replay.PlayedHistory.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.server.backup.ExtractedBackup;
import io.trivet.server.backup.Progress;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.accounts.Token;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What 0.7.0 has archived, every later release extracts. <b>Never regenerate or edit {@code archive-0.7.0.zip}</b>: if this fails, users'
 * archives fail too. A new format adds another file.
 *
 * <p>Archivers of 0.7.0 wrote it from one node, two at a time, so its segments overlap. It has two bases, a shared entry, a long value, a
 * user and a role, leases, a lock, expiry, a compaction, a prefix deletion and a transaction. The digests are those of the node's own backups.
 */
@Tag("gate")
class KeptArchiveTest {
    private Commands commands;
    private String identity;

    @BeforeEach
    void unpack(@TempDir Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(KeptArchiveTest.class.getResourceAsStream("/archive-0.7.0.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Path file = directory.resolve(entry.getName());
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
        }
        commands = new Commands(directory);
        identity = " --identity " + directory.resolve("key.txt");
    }

    @ParameterizedTest
    @CsvSource({
        "2026-12-31T03:02:26.078Z, b4a288d41fd14bd75b08221fd218282cd6159bf2947f2784e1aa0b7bae2131d5",
        "2026-12-31T03:02:28.534Z, d64e43be51c0d1f525e69dd33bc6349db70c422958a3bb1373528c3a915301a7",
        "2026-12-31T03:02:41.472Z, e29ba0e74c1c38adc6d5cc5a6cdb40d5424b4ae31508516ae09bbdbda340c27d"
    })
    void when_aTimeIsExtracted_then_itIsWhatTheNodeHad(String time, String digest) throws Exception {
        assertEquals(digest, commands.digest("--at " + time + identity));
    }

    @Test
    void when_theMomentBeforeTheDeletionIsExtracted_then_itHasKeysLeasesLocksAndUsers() throws Exception {
        commands.run("changes shop/ --from 2026-12-31T03:02:30Z" + identity)
                .expect(0, "2026-12-31T03:02:32.607Z\t18\tdelete\tshop/1\n");

        commands.extract("--revision 17" + identity).expect(0);

        try (ExtractedBackup backup = ExtractedBackup.open(commands.file, commands.directory, Progress.NONE)) {
            Store store = backup.store();
            assertArrayEquals(
                    bytes("item 1"), store.read(bytes("shop/1")).record().value());
            assertNull(store.read(bytes("workers/short")).record());
            long lease = store.read(bytes("workers/long")).record().lease();
            assertNotNull(store.view(view -> view.lease(lease)));
            assertNotNull(store.read(bytes("jobs/nightly")).record().holder());
            assertEquals(
                    List.of("ann"),
                    store.tokens().values().stream().map(Token::name).toList());
            assertEquals(Set.of("shop"), store.accounts().roles().keySet());
        }
    }

    @Test
    void when_aRevisionOfASharedEntryIsExtracted_then_laterWritesAreAbsent() throws Exception {
        assertEquals("4 [shop/2, shop/7]", commands.content("--revision 4" + identity, "shop/2", "shop/7", "shop/6"));
    }

    @Test
    void when_itIsVerified_then_theReplayEqualsTheNodesSecondBase() throws IOException {
        commands.run("verify" + identity).expect(0, "2 bases, 18 segments, 1 digest compared");
    }
}
