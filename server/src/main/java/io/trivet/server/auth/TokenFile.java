package io.trivet.server.auth;

import io.trivet.server.config.NodeConfig.Secret;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a file with one token, which may have a byte order mark and a trailing newline. Stateless. */
public final class TokenFile {
    private static final int MAX_BYTES = 4096;

    private TokenFile() {}

    /** @throws IOException when it cannot be read, or contains anything but one token */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            String token = (text.startsWith("\uFEFF") ? text.substring(1) : text).strip();
            if (!Secret.isToken(token)) {
                throw new IOException("it must have one token, " + Secret.FORM + ", and no placeholder such as null");
            }
            return token;
        }
    }
}
