package io.trivet.server.archive.age;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import io.trivet.server.config.SecretFile;
import io.trivet.server.config.TextFile;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Private keys. Thread-safe. */
public final class Identities {
    public static final Identities NONE = new Identities(List.of());

    private static final String DECRYPT_FIRST = "; if a passphrase protects it, give <(age -d FILE) instead";

    private final List<RecipientStanzaReader> keys;

    private Identities(List<RecipientStanzaReader> keys) {
        this.keys = keys;
    }

    /**
     * Reads each file once, so it may be a pipe. {@code -} is standard input.
     *
     * @throws IllegalArgumentException when a file is not in the format of {@code age-keygen}; the message is for the
     *     operator
     */
    public static Identities read(List<Path> files, InputStream standardInput) {
        List<RecipientStanzaReader> keys = new ArrayList<>();
        for (Path file : files) {
            String name = file.toString();
            if (KeyText.isSecret(name) && !Files.exists(file)) {
                throw new IllegalArgumentException(
                        "the identity is a private key; give the name of the file that has it");
            } else if (name.startsWith(KeyText.PUBLIC) && !name.contains(".") && !Files.exists(file)) {
                throw new IllegalArgumentException("the identity is a public key; give the file with its private key");
            }
            String subject =
                    name.equals("-") ? "the identity on standard input" : "the identity file " + SecretFile.shown(file);
            keys.addAll(parse(text(file, standardInput, subject), subject));
        }
        return new Identities(List.copyOf(keys));
    }

    private static String text(Path file, InputStream standardInput, String subject) {
        try {
            return file.toString().equals("-") ? TextFile.read(standardInput) : TextFile.read(file);
        } catch (IOException e) {
            String advice = e.getCause() instanceof CharacterCodingException ? DECRYPT_FIRST : "";
            throw new IllegalArgumentException("cannot read " + subject + ": " + Disk.reason(e) + advice, e);
        }
    }

    private static List<RecipientStanzaReader> parse(String text, String subject) {
        if (text.startsWith("age-encryption.org/") || text.contains("BEGIN AGE ENCRYPTED FILE")) {
            throw new IllegalArgumentException(subject + " is encrypted" + DECRYPT_FIRST);
        }
        List<RecipientStanzaReader> keys = new ArrayList<>();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = KeyText.clean(lines.get(i));
            if (!line.isEmpty() && !line.startsWith("#")) {
                keys.add(key(line, "line " + (i + 1) + " of " + subject));
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException(subject + " has no private key, which begins with " + KeyText.PRIVATE);
        }
        return keys;
    }

    /** Parses a private key. No message may quote the line, and no exception has a cause that might. */
    private static RecipientStanzaReader key(String line, String subject) {
        String key = line.toUpperCase(Locale.ROOT);
        String unsupported = KeyText.unsupported(line);
        String problem;
        if (unsupported != null) {
            problem = unsupported;
        } else if (key.matches("(PUBLIC KEY: *)?AGE1.*")) {
            problem = "is a public key; decrypting needs the private key, which begins with " + KeyText.PRIVATE;
        } else if (!key.startsWith(KeyText.PRIVATE)) {
            problem = "is not a private key, which begins with " + KeyText.PRIVATE;
        } else {
            try {
                return X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(key);
            } catch (IllegalArgumentException | GeneralSecurityException e) {
                problem = KeyText.TYPO;
            }
        }
        throw new IllegalArgumentException(subject + " " + problem);
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /**
     * Decrypts a stream. The source is closed when the result is closed, or when this call fails.
     *
     * @throws AgeException here or while reading, when no key fits or the stream is corrupt; failures of the source
     *     propagate unchanged
     */
    public InputStream decrypt(InputStream in) throws IOException {
        try {
            return new DecryptingStream(in, keys);
        } catch (IOException | RuntimeException e) {
            try (in) {
                throw e;
            }
        }
    }
}
