package io.trivet.server.tls;

import org.jspecify.annotations.Nullable;

/** Certificates or keys cannot be used. The message names the file and the reason, for people. */
public final class TlsException extends Exception {
    TlsException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
