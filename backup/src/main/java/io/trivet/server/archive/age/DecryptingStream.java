package io.trivet.server.archive.age;

import com.exceptionfactory.jagged.FileKey;
import com.exceptionfactory.jagged.RecipientStanza;
import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Stream;
import javax.crypto.AEADBadTagException;
import org.jspecify.annotations.Nullable;

/**
 * Wraps Jagged's channel in a stream that distinguishes a wrong key, corrupt data and a failure of the source. After a
 * failure, every read fails: the channel would return the previous chunk again.
 */
final class DecryptingStream extends InputStream {
    private final Source source;
    private final ReadableByteChannel plain;
    private @Nullable IOException failure;

    DecryptingStream(InputStream in, List<RecipientStanzaReader> keys) throws IOException {
        source = new Source(in);
        RecipientStanzaReader anyKey = stanzas -> unwrap(stanzas, keys);
        try {
            plain = new StandardDecryptingChannelFactory().newDecryptingChannel(source, List.of(anyKey));
        } catch (GeneralSecurityException | IOException | RuntimeException e) { // Jagged may read beyond a short header
            if (source.hasFailed) {
                throw unchanged(e);
            } else if (e instanceof UnsupportedRecipientStanzaException) {
                throw new AgeException(
                        true, keys.isEmpty() ? "is encrypted, and no key is given" : "is encrypted for another key", e);
            }
            throw new AgeException(false, "is corrupt: it does not begin with an intact age header", e);
        }
    }

    /** Given several keys, Jagged would report a corrupt header as one for other recipients. */
    private static FileKey unwrap(Iterable<RecipientStanza> stanzas, List<RecipientStanzaReader> keys)
            throws GeneralSecurityException {
        for (RecipientStanzaReader key : keys) {
            try {
                return key.getFileKey(stanzas);
            } catch (UnsupportedRecipientStanzaException e) {
                if (!Stream.of(e.getSuppressed()).allMatch(AEADBadTagException.class::isInstance)) {
                    throw new GeneralSecurityException("a stanza is malformed", e);
                }
            }
        }
        throw new UnsupportedRecipientStanzaException("no key fits");
    }

    private static IOException unchanged(Exception sourceFailure) {
        if (sourceFailure instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        return (IOException) sourceFailure;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (failure != null) {
            throw failure;
        }
        ByteBuffer into = ByteBuffer.wrap(bytes, offset, length);
        try {
            return plain.read(into);
        } catch (IOException | RuntimeException e) {
            if (source.hasFailed) {
                failure = e instanceof IOException checked ? checked : new IOException(e);
                throw unchanged(e);
            }
            failure = new AgeException(false, "is corrupt: its encrypted content is truncated or changed", e);
            throw failure;
        }
    }

    @Override
    public void close() throws IOException {
        failure = new IOException("the decrypted stream is closed");
        plain.close();
    }

    /** Adapts a stream to a channel. Unlike the JDK's adapter, it does not copy, and an interrupt does not close it. */
    private static final class Source implements ReadableByteChannel {
        private final InputStream in;
        private boolean hasFailed;

        Source(InputStream in) {
            this.in = in;
        }

        @Override
        @SuppressWarnings("ByteBufferBackingArray") // Jagged allocates its buffers on the heap
        public int read(ByteBuffer into) throws IOException {
            hasFailed = true;
            int count = in.read(into.array(), into.arrayOffset() + into.position(), into.remaining());
            hasFailed = false;
            into.position(into.position() + Math.max(count, 0));
            return count;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
