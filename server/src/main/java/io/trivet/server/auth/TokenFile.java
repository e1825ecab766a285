package io.trivet.server.auth;

import io.trivet.server.config.NodeConfig.Secret;
import io.trivet.server.config.TextFile;
import java.io.IOException;
import java.nio.file.Path;

/** Reads a file with one token, which may have white space around it. Stateless. */
public final class TokenFile {
    private TokenFile() {}

    /** @throws IOException when it cannot be read, or contains anything but one token */
    public static String read(Path file) throws IOException {
        String token = TextFile.read(file).strip();
        if (!Secret.isToken(token)) {
            throw new IOException("it must have one token, " + Secret.FORM + ", and no placeholder such as null");
        }
        return token;
    }
}
