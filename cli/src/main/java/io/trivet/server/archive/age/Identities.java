package io.trivet.server.archive.age;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

/** Private keys. Thread-safe. */
public final class Identities {
    public static final Identities NONE = new Identities(List.of());

    private final List<RecipientStanzaReader> keys;

    private Identities(List<RecipientStanzaReader> keys) {
        this.keys = keys;
    }

    /** @throws IllegalArgumentException when a file is not one of {@code age-keygen}; the message is for the operator */
    public static Identities read(List<Path> files) {
        List<RecipientStanzaReader> keys = new ArrayList<>();
        for (Path file : files) {
            try {
                for (String line : Files.readAllLines(file)) {
                    if (!line.isBlank() && !line.startsWith("#")) {
                        keys.add(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(line));
                    }
                }
            } catch (IOException | GeneralSecurityException e) {
                throw new IllegalArgumentException("cannot read " + file, e);
            }
        }
        return new Identities(keys);
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /**
     * Decrypts a stream. Closing the result closes it.
     *
     * @throws AgeException here or while reading, when no key fits or the stream is corrupt; the stream's own failures pass unchanged
     */
    public InputStream decrypt(InputStream in) throws IOException {
        try {
            return Channels.newInputStream(
                    new StandardDecryptingChannelFactory().newDecryptingChannel(Channels.newChannel(in), keys));
        } catch (GeneralSecurityException e) {
            throw new AgeException(true, "is encrypted for another key", e);
        }
    }
}
