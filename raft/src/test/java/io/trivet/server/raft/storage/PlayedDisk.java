package io.trivet.server.raft.storage;

import io.trivet.server.directory.Inodes;
import java.io.IOException;

/** A disk that a test fills. */
public final class PlayedDisk implements LogDisk {
    public long totalBytes;
    public long freeBytes;
    public long ownBytes;
    public Inodes inodes = Inodes.UNLIMITED;
    public boolean countsInodes = true;

    @Override
    public long totalBytes() {
        return totalBytes;
    }

    @Override
    public long freeBytes() {
        return freeBytes;
    }

    @Override
    public long ownBytes() {
        return ownBytes;
    }

    @Override
    public Inodes inodes() throws IOException {
        if (!countsInodes) {
            throw new IOException("there is no stat");
        }
        return inodes;
    }
}
