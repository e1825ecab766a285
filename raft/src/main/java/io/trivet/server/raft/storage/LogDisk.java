package io.trivet.server.raft.storage;

import io.trivet.server.directory.Inodes;
import java.io.IOException;
import java.nio.file.Path;

/** The disk that has the log, the snapshots and the store. Tests fake one that fills up. Thread-safe. */
public interface LogDisk {
    long totalBytes();

    /** How much of it this node may still use. */
    long freeBytes();

    /** How much of it the store, the log, the snapshots and a backup take. Looks at each of their files. */
    long ownBytes();

    /** Counts the inodes. Blocks like {@link Inodes#of}. */
    Inodes inodes() throws IOException;

    /** The disk that holds a directory. */
    record OfDirectory(Path directory) implements LogDisk {
        @Override
        public long totalBytes() {
            return directory.toFile().getTotalSpace();
        }

        @Override
        public long freeBytes() {
            return directory.toFile().getUsableSpace();
        }

        @Override
        public long ownBytes() {
            return OwnFiles.bytes(directory);
        }

        @Override
        public Inodes inodes() throws IOException {
            return Inodes.of(directory);
        }
    }
}
