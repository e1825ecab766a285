package io.trivet.server.archive.age;

import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

/** Public keys, each of whose owners can decrypt. Thread-safe. */
public final class Recipients {
    /** Leaves streams unencrypted. */
    public static final Recipients NONE = new Recipients(List.of());

    private final List<RecipientStanzaWriter> keys;

    private Recipients(List<RecipientStanzaWriter> keys) {
        this.keys = keys;
    }

    /** @throws IllegalArgumentException when one is no public key; the message is for the operator */
    public static Recipients of(List<String> texts) {
        List<RecipientStanzaWriter> keys = new ArrayList<>();
        for (String text : texts) {
            try {
                keys.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(text));
            } catch (GeneralSecurityException e) {
                throw new IllegalArgumentException("not a recipient", e);
            }
        }
        return new Recipients(keys);
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /** Encrypts into a stream. Closing the result completes and closes that stream. */
    public OutputStream encrypt(OutputStream out) throws IOException {
        try {
            return isEmpty()
                    ? out
                    : Channels.newOutputStream(new StandardEncryptingChannelFactory()
                            .newEncryptingChannel(Channels.newChannel(out), keys));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot encrypt: " + e.getMessage(), e);
        }
    }
}
