package io.trivet.server.etcdfile;

import java.io.IOException;

/**
 * An etcd file is truncated or corrupt, or contains what no store accepts. The message continues a sentence that begins
 * with the file's name.
 */
public final class EtcdFileException extends IOException {
    private final boolean isCorrupt;

    EtcdFileException(String message) {
        this(message, false);
    }

    private EtcdFileException(String message, boolean isCorrupt) {
        super(message);
        this.isCorrupt = isCorrupt;
    }

    static EtcdFileException corrupt(String how) {
        return new EtcdFileException("is corrupt: " + how, true);
    }

    /** The failure of a file that is intact, but cannot be used. */
    static EtcdFileException unusable(String why) {
        return new EtcdFileException("cannot be used: " + why);
    }

    public boolean isCorrupt() {
        return isCorrupt;
    }
}
