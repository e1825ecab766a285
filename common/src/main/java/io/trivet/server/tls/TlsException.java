package io.trivet.server.tls;

import org.jspecify.annotations.Nullable;

/** Certificates or keys cannot be used. The message names the file and the reason, for people. */
public final class TlsException extends Exception {
    private static final long serialVersionUID = 1;

    TlsException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
