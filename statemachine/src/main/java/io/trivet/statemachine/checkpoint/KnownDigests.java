package io.trivet.statemachine.checkpoint;

import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.storage.ImmutableFiles;
import io.trivet.statemachine.storage.Meta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The digests of the {@link ImmutableFiles} of a store's last checkpoint, so that the next one reads only what is new.
 * RocksDB never changes such a file, and a checkpoint has a hard link to it; inode, size and modification time together
 * identify it. A digest always describes what RocksDB wrote: a new file must pass its own checksums, and one that the
 * disk corrupts later keeps its digest, so verifying the checkpoint finds the corruption. Any thread; none waits for
 * another.
 */
public final class KnownDigests {
    private record Identity(Object inode, long bytes, FileTime changed) {}

    private final Map<Identity, String> known = new ConcurrentHashMap<>();

    /**
     * Takes the digests of a checkpoint from its manifest: the store shares most files with it after a start, and all
     * once it has loaded it. Releases up to 0.5.0 computed digests of corrupt files too, so manifests with their store
     * formats are ignored.
     */
    public void learn(Path checkpoint, CheckpointManifest manifest) {
        if (manifest.storeFormat() < Meta.format(Level.REPLICA_CHECKS)) {
            return;
        }
        for (CheckpointManifest.Part part : manifest.parts()) {
            try {
                Identity identity = identity(checkpoint.resolve(part.name()));
                if (identity != null && identity.bytes() == part.bytes()) {
                    known.put(identity, part.sha256());
                }
            } catch (IOException e) {
                // The next checkpoint reads this file, if the store has it.
            }
        }
    }

    /**
     * The SHA-256 of each file, in lower-case hexadecimal, in the same order. Evicts the digests of all other files.
     *
     * @throws CorruptException when a new file is corrupt
     */
    List<String> sha256(List<Path> files) throws IOException {
        Set<Identity> found = new HashSet<>();
        List<String> digests = new ArrayList<>();
        for (Path file : files) {
            Identity identity = identity(file);
            String digest = identity == null ? null : known.get(identity);
            if (digest == null) {
                digest = CheckpointManifest.sha256(file);
                if (ImmutableFiles.isImmutable(file)) {
                    ImmutableFiles.verify(file); // after hashing, so that no digest of corrupt data is kept
                }
            }
            if (identity != null) {
                known.put(identity, digest);
                found.add(identity);
            }
            digests.add(digest);
        }
        known.keySet().retainAll(found);
        return digests;
    }

    /** Returns null for a file that may change in place, and where the file system has no inodes. */
    private static @Nullable Identity identity(Path file) throws IOException {
        if (!ImmutableFiles.isImmutable(file)) {
            return null;
        }
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        Object inode = attributes.fileKey();
        return inode == null ? null : new Identity(inode, attributes.size(), attributes.lastModifiedTime());
    }
}
