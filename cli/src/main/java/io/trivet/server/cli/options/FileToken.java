package io.trivet.server.cli.options;

import io.trivet.server.auth.TokenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The token in a file, which is read again for each request, so that it can be rotated while a command runs. Thread-safe. */
final class FileToken implements Supplier<String> {
    private final Path file;
    private volatile String last;

    /** @throws IOException if the file has no token now */
    FileToken(Path file) throws IOException {
        this.file = file;
        this.last = TokenFile.read(file);
    }

    /** Returns the last token while the file is missing or empty, as when it is being replaced. A pipe can be read only once. */
    @Override
    public String get() {
        try {
            if (Files.isRegularFile(file)) {
                last = TokenFile.read(file);
            }
            return last;
        } catch (IOException e) {
            return last;
        }
    }
}
