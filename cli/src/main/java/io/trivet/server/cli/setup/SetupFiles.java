package io.trivet.server.cli.setup;

import io.trivet.server.auth.TokenFile;
import io.trivet.server.config.NodeConfig.Secret;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;

/** Writes files atomically, and with the same modes under any umask. */
final class SetupFiles {
    static final String CA = "ca.crt";
    static final String TOKEN = "root-token";

    private SetupFiles() {}

    /** Writes a file that all may read, unless it has this text already. */
    static void writePublic(Path file, String text) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        if (!Disk.exists(file) || !Arrays.equals(content, Files.readAllBytes(file))) {
            Disk.replace(file, content);
        }
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    static Secret readToken(Path file) throws SetupException {
        try {
            return new Secret(TokenFile.read(file));
        } catch (IOException e) {
            throw new SetupException("cannot read the root token in " + file + ": " + Disk.reason(e));
        }
    }

    /** Writes the root token to a directory that has none. Only the owner may read it. */
    static void addToken(Path directory, Secret token) throws IOException {
        if (!Disk.exists(directory.resolve(TOKEN))) {
            Disk.replace(directory.resolve(TOKEN), (token.text() + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
