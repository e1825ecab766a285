package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.peer.PeerIds;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.UncachedStream;
import io.trivet.statemachine.storage.ImmutableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One of a node's snapshots, read from its files without JRaft.
 *
 * @param id the last entry that it covers
 */
public record StoredSnapshot(Path directory, EntryId id, CheckpointManifest manifest) {
    private static final byte[] TYPE = "jraft.LocalSnapshotPbMeta".getBytes(StandardCharsets.US_ASCII);

    /**
     * Reads the metadata of the newest snapshot, and checks that its files exist.
     *
     * @param snapshots a node's {@code raft/snapshot}; need not exist
     * @return null when there is none
     * @throws CorruptException when the metadata is corrupt, or a file is missing or truncated
     */
    public static @Nullable StoredSnapshot newestIn(Path snapshots) throws IOException {
        long index = DataFiles.newestSnapshot(snapshots);
        Path directory = DataFiles.snapshot(snapshots, index);
        try {
            return index == 0 ? null : read(directory, index);
        } catch (IOException e) {
            throw orCorrupt(directory, e);
        }
    }

    private static StoredSnapshot read(Path directory, long index) throws IOException {
        Path checkpoint = DataFiles.checkpoint(directory);
        CheckpointManifest manifest = CheckpointManifest.decode(
                UncachedStream.readAll(checkpoint.resolve(CheckpointManifest.FILE_NAME)), checkpoint);
        Path file = directory.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
        LocalSnapshotPbMeta table = decode(UncachedStream.readAll(file));
        if (table == null
                || table.getMeta().getLastIncludedIndex() != index
                || !names(manifest)
                        .equals(table.getFilesList().stream()
                                .map(LocalSnapshotPbMeta.File::getName)
                                .collect(Collectors.toSet()))) {
            throw new CorruptException("the file " + file + " is damaged", null);
        }
        SnapshotChecksum.verify(table.getMeta(), directory);
        for (Part part : manifest.parts()) {
            if (Files.size(checkpoint.resolve(part.name())) != part.bytes()) {
                part.verify(checkpoint.resolve(part.name()));
            }
        }
        return new StoredSnapshot(directory, new EntryId(index, table.getMeta().getLastIncludedTerm()), manifest);
    }

    /**
     * Parses JRaft's metadata file; null if it is malformed. JRaft's own reader would allocate any length that the file
     * names.
     */
    private static @Nullable LocalSnapshotPbMeta decode(byte[] file) {
        int start = TYPE.length + 2 * Integer.BYTES;
        if (file.length < start
                || !ByteBuffer.wrap(file, 0, start)
                        .equals(header(file.length - start).flip())) {
            return null;
        }
        try {
            return LocalSnapshotPbMeta.parseFrom(ByteBuffer.wrap(file, start, file.length - start));
        } catch (IOException e) {
            return null;
        }
    }

    private static ByteBuffer header(int length) {
        return ByteBuffer.allocate(TYPE.length + 2 * Integer.BYTES)
                .putInt(TYPE.length)
                .put(TYPE)
                .putInt(length);
    }

    /** The files, as JRaft lists them. */
    private static Set<String> names(CheckpointManifest manifest) {
        return Stream.concat(
                        Stream.of(CheckpointManifest.FILE_NAME),
                        manifest.parts().stream().map(Part::name))
                .map(name -> DataFiles.STORE + "/" + name)
                .collect(Collectors.toSet());
    }

    private static IOException orCorrupt(Path directory, IOException e) {
        if (e instanceof NoSuchFileException) {
            throw new CorruptException("the snapshot lacks its file " + e.getMessage(), e);
        } else if (Disk.isUnreadable(e)) {
            throw new CorruptException("the snapshot in " + directory + " cannot be read: " + Disk.reason(e), e);
        }
        return e;
    }

    /** Turns a directory with a checkpoint into the first snapshot of a cluster. */
    public static void describe(Path unnamed, long term, List<Address> voters, CheckpointManifest manifest)
            throws IOException {
        SnapshotMeta.Builder meta =
                SnapshotMeta.newBuilder().setLastIncludedIndex(manifest.index()).setLastIncludedTerm(term);
        voters.forEach(voter -> meta.addPeers(PeerIds.of(voter).toString()));
        describe(unnamed, meta.build(), manifest);
    }

    /** Turns a directory with a checkpoint into a snapshot, which lacks only its name. */
    static void describe(Path unnamed, SnapshotMeta meta, CheckpointManifest manifest) throws IOException {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        table.setMeta(SnapshotChecksum.addTo(meta));
        names(manifest).forEach(name -> table.addFile(name, LocalFileMeta.getDefaultInstance()));
        if (!table.saveToFile(unnamed.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE).toString())) {
            throw new IOException("cannot write the snapshot in " + unnamed);
        }
    }

    public Path file(Part part) {
        return DataFiles.checkpoint(directory).resolve(part.name());
    }

    /**
     * Reads one of its files from the disk.
     *
     * @throws CorruptException when it is corrupt or missing
     */
    public void scrub(Part part) throws IOException {
        try {
            part.scrub(file(part));
        } catch (IOException e) {
            throw orCorrupt(directory, e);
        }
    }

    /** Puts the same snapshot into another directory of snapshots, by hard links. Nothing is synced. */
    public void linkInto(Path snapshots) throws IOException {
        Path copy = Files.createDirectories(DataFiles.snapshot(snapshots, id.index()));
        ImmutableFiles.copyDatabase(DataFiles.checkpoint(directory), DataFiles.checkpoint(copy));
        Files.copy(
                directory.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE), copy.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE));
    }
}
