package io.trivet.server.config;

import java.nio.file.Files;
import java.nio.file.Path;

/** Names a file with a token, a password or a private key in a message. The user may have given the secret in place of the path. */
public final class SecretFile {
    private SecretFile() {}

    /** Returns the path if it leads to a file, or into a directory that exists. Otherwise returns words that stand for it. */
    public static String shown(Path file) {
        boolean isPath = Files.exists(file) || (file.getNameCount() > 1 && Files.isDirectory(file.resolveSibling("")));
        return isPath ? file.toString() : "<not shown, as the name may be the secret>";
    }
}
