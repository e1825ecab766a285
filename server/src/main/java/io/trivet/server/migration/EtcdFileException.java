package io.trivet.server.migration;

import java.io.IOException;

/** A file of etcd is cut or damaged, or has what no store takes. The message continues a sentence that begins with its name. */
public final class EtcdFileException extends IOException {
    EtcdFileException(String message) {
        super(message);
    }

    static EtcdFileException damaged(String how) {
        return new EtcdFileException("is damaged: " + how);
    }
}
