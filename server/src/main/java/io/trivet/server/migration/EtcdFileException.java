package io.trivet.server.migration;

import java.io.IOException;

/** A file of etcd is cut or corrupt, or has what no store takes. The message continues a sentence that begins with its name. */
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

    /** For an intact file. */
    static EtcdFileException unusable(String why) {
        return new EtcdFileException("cannot be used: " + why);
    }

    public boolean isCorrupt() {
        return isCorrupt;
    }
}
