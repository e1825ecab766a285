package io.trivet.server.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Reads a short text that a user has saved: in UTF-8, with or without a byte order mark, or in UTF-16 with one. Other bytes are
 * refused, never replaced. The file may be a pipe. Stateless.
 */
public final class TextFile {
    private static final int MAX_CHARS = 1 << 20;

    private TextFile() {}

    /** @throws IOException also when the file is too long or no such text, with a message that quotes none of it */
    public static String read(Path file) throws IOException {
        return read(Files.newInputStream(file));
    }

    /** Reads a stream as {@link #read(Path)} does a file, and closes it. */
    public static String read(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        try (in) {
            Reader reader = new UnicodeReader(in);
            for (int c = reader.read(); c >= 0; c = reader.read()) {
                if (text.append((char) c).length() > MAX_CHARS) {
                    throw new IOException("it is longer than 1MiB");
                }
            }
        } catch (CharacterCodingException e) {
            throw new IOException("it is not text in UTF-8, or in UTF-16 with a byte order mark", e);
        }
        return text.toString();
    }
}
