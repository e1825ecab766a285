package io.trivet.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataDirectory;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup as 0.5.0 made it of a damaged store: all its digests are right. */
class DamagedBackupTest implements Source {

    @TempDir
    private Path folder;

    private Path checkpoint;

    @BeforeEach
    void damage() throws Exception {
        checkpoint = folder.resolve("checkpoint");
        byte[] value = new byte[100_000];
        new Random(1).nextBytes(value);
        try (Store store = Store.open(folder.resolve("store"), "test", StoppedNode.STORE)) {
            Command put = new Command.Put(new byte[] {'k'}, value, "", Condition.ALWAYS);
            store.apply(List.of(new Entry(1, 1, ByteBuffer.wrap(ProposalCodec.encode(new Proposal(1, put))))));
            store.checkpoint(checkpoint);
        }
        Part largest = CheckpointManifest.write(checkpoint, "test", Instant.EPOCH).parts().stream()
                .max(Comparator.comparingLong(Part::bytes))
                .orElseThrow();
        byte[] bytes = Files.readAllBytes(checkpoint.resolve(largest.name()));
        bytes[bytes.length / 2] ^= 1;
        Files.write(checkpoint.resolve(largest.name()), bytes);

        Path manifest = checkpoint.resolve(CheckpointManifest.FILE_NAME);
        String text = Files.readString(manifest).replace(largest.sha256(), sha256(bytes));
        String lines = text.substring(0, text.lastIndexOf("sha256 "));
        Files.writeString(manifest, lines + "sha256 " + sha256(lines.getBytes(StandardCharsets.UTF_8)) + "\n");
    }

    private static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(Sha256.digest().digest(bytes));
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        BackupFile.write(checkpoint, out);
    }

    @Override
    public Kind blame() {
        return Kind.NODE;
    }

    @Test
    void when_itIsSaved_then_theNodeIsBlamedAndNothingStays() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        Target target = new DirectoryTarget(backups, Clock.systemUTC());

        BackupException refused = assertThrows(BackupException.class, () -> target.save(this, Progress.NONE));

        assertEquals(Kind.NODE, refused.kind());
        assertTrue(refused.getMessage().contains("checksum mismatch"), refused::getMessage);
        assertEquals(List.of(), Disk.list(backups));
    }

    @Test
    void when_itIsRestored_then_theNodeThatIsThereStays() throws Exception {
        Path file = folder.resolve("damaged.trivet");
        try (OutputStream out = Files.newOutputStream(file)) {
            writeTo(out);
        }
        NodeConfig config = ConfigLoader.load(null, List.of("data_dir=" + folder.resolve("data")));
        DataDirectory.open(config).close();
        List<Path> before = Disk.list(config.dataDir());

        BackupException refused = assertThrows(
                BackupException.class, () -> new Restore(config, null, true, null, "test").run(file, Progress.NONE));

        assertEquals(Kind.NOT_A_BACKUP, refused.kind());
        assertEquals(before, Disk.list(config.dataDir()));
    }

    @Test
    void when_aManifestIsWrittenOfIt_then_noDigestCoversTheDamage() {
        assertThrows(CorruptException.class, () -> CheckpointManifest.verify(checkpoint));
        assertThrows(CorruptException.class, () -> CheckpointManifest.write(checkpoint, "test", Instant.EPOCH));
    }
}
