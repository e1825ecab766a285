package io.trivet.server.archive.age;

import com.exceptionfactory.jagged.FileKey;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import io.trivet.statemachine.checkpoint.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The public keys to encrypt for. Any one of the matching private keys can decrypt. Thread-safe. */
public final class Recipients {
    /** Leaves streams unencrypted. */
    public static final Recipients NONE = of(List.of());

    /** Jagged reads only a header that fits into one chunk. */
    static final int MAX_KEYS = 100;

    private final List<RecipientStanzaWriter> keys;
    private final String fingerprint;

    private Recipients(List<RecipientStanzaWriter> keys, String fingerprint) {
        this.keys = keys;
        this.fingerprint = fingerprint;
    }

    /** @throws IllegalArgumentException when a text is not a public key; the message is for the operator */
    public static Recipients of(List<String> texts) {
        if (texts.size() > MAX_KEYS) {
            throw new IllegalArgumentException(
                    "there are " + texts.size() + " recipients, but at most " + MAX_KEYS + " are supported");
        }
        List<RecipientStanzaWriter> keys = new ArrayList<>();
        for (String text : texts) {
            keys.add(
                    parse(KeyText.clean(text), texts.size() == 1 ? "the recipient" : "recipient " + (keys.size() + 1)));
        }
        return new Recipients(List.copyOf(keys), fingerprint(texts));
    }

    private static String fingerprint(List<String> texts) {
        String all = texts.stream()
                .map(text -> KeyText.clean(text).toLowerCase(Locale.ROOT))
                .distinct()
                .sorted()
                .collect(Collectors.joining(" "));
        return HexFormat.of().formatHex(Sha256.digest().digest(all.getBytes(StandardCharsets.UTF_8)), 0, 2);
    }

    /** Four hex digits, which are the same for the same keys in any order. */
    public String fingerprint() {
        return fingerprint;
    }

    /** Parses a public key. No message may quote the text, which could be a secret of any kind. */
    private static RecipientStanzaWriter parse(String text, String subject) {
        String key = text.toLowerCase(Locale.ROOT);
        String unsupported = KeyText.unsupported(text);
        String problem;
        if (KeyText.isSecret(text)) {
            problem = "is a private key; give its public key, which age-keygen -y FILE prints";
        } else if (unsupported != null) {
            problem = unsupported;
        } else if (key.isEmpty()) {
            problem = "is empty; give a public key, which begins with " + KeyText.PUBLIC;
        } else if (!key.startsWith(KeyText.PUBLIC)) {
            problem = "is not a public key, which begins with " + KeyText.PUBLIC + "; age-keygen -y FILE prints it";
        } else if (key.matches("(?s).*[\\s,;]" + KeyText.PUBLIC + ".*")) {
            problem = "has several keys; repeat the option for each";
        } else {
            try {
                RecipientStanzaWriter writer = X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key);
                writer.getRecipientStanzas(new FileKey()); // fails for a point of low order
                return writer;
            } catch (IllegalArgumentException e) {
                problem = KeyText.TYPO;
            } catch (GeneralSecurityException e) {
                problem = "is not a valid X25519 key; make one with age-keygen";
            }
        }
        throw new IllegalArgumentException(subject + " " + problem);
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /**
     * Returns a stream that encrypts into {@code out}. Closing it completes the encryption and closes {@code out};
     * after a failure, it only closes {@code out}.
     */
    public OutputStream encrypt(OutputStream out) throws IOException {
        return isEmpty() ? out : new EncryptingStream(out, keys);
    }
}
