package io.trivet.server.archive.age;

import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.security.GeneralSecurityException;
import java.util.List;

/**
 * Wraps Jagged's channel in a stream. After a failure, every write fails: the channel would encrypt a second chunk with
 * the nonce of the failed one.
 */
final class EncryptingStream extends OutputStream {
    private final OutputStream out;
    private final WritableByteChannel plain;
    private boolean isUsable = true;

    EncryptingStream(OutputStream out, List<RecipientStanzaWriter> keys) throws IOException {
        this.out = out;
        try {
            this.plain = new StandardEncryptingChannelFactory().newEncryptingChannel(new Sink(out), keys);
        } catch (GeneralSecurityException e) {
            throw new IOException("this JVM cannot encrypt: " + e.getMessage(), e);
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (!isUsable) {
            throw new IOException("the encrypted stream is closed, or has failed");
        }
        isUsable = false;
        plain.write(ByteBuffer.wrap(bytes, offset, length));
        isUsable = true;
    }

    /** Flushes the underlying stream, which has received only whole chunks. */
    @Override
    public void flush() throws IOException {
        out.flush();
    }

    @Override
    public void close() throws IOException {
        try (out) {
            if (isUsable) {
                isUsable = false;
                plain.close();
            }
        }
    }

    /** Adapts a stream to a channel. Unlike the JDK's adapter, it does not copy, and an interrupt does not close it. */
    private record Sink(OutputStream out) implements WritableByteChannel {
        @Override
        @SuppressWarnings("ByteBufferBackingArray") // Jagged allocates its buffers on the heap
        public int write(ByteBuffer bytes) throws IOException {
            int length = bytes.remaining();
            out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), length);
            bytes.position(bytes.limit());
            return length;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {}
    }
}
