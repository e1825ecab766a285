package io.trivet.server.archive.age;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A stream cannot be decrypted. The message continues a sentence that begins with the name of the stream. */
public final class AgeException extends IOException {
    private final boolean isWrongKey;

    AgeException(boolean isWrongKey, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.isWrongKey = isWrongKey;
    }

    /** Whether the stream is encrypted for other recipients. If not, it is corrupt. */
    public boolean isWrongKey() {
        return isWrongKey;
    }
}
