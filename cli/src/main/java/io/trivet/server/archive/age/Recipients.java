package io.trivet.server.archive.age;

import com.exceptionfactory.jagged.FileKey;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Public keys, each of whose owners can decrypt. Thread-safe. */
public final class Recipients {
    /** Leaves streams unencrypted. */
    public static final Recipients NONE = new Recipients(List.of());

    /** Jagged reads only a header that fits into one chunk. */
    static final int MAX_KEYS = 100;

    private final List<RecipientStanzaWriter> keys;

    private Recipients(List<RecipientStanzaWriter> keys) {
        this.keys = keys;
    }

    /** @throws IllegalArgumentException when one is no public key; the message is for the operator */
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
        return new Recipients(List.copyOf(keys));
    }

    /** No message repeats the text, which may be a secret of any kind. */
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

    /** Encrypts into a stream. Closing the result completes and closes that stream; after a failure it only closes it. */
    public OutputStream encrypt(OutputStream out) throws IOException {
        return isEmpty() ? out : new EncryptingStream(out, keys);
    }
}
