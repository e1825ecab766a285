package io.trivet.statemachine.checkpoint;

import io.trivet.statemachine.command.StoreException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Verifies a backup file while passing it on, for output to a pipe, which cannot be read again. The trailer has the
 * digest of all bytes before it, so the last bytes are held back from the digest. One thread.
 */
public final class VerifyingStream extends FilterOutputStream {
    private final MessageDigest digest = Sha256.digest();
    private byte[] last = new byte[0];
    private boolean isEmpty = true;

    public VerifyingStream(OutputStream out) {
        super(out);
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        isEmpty = false;
        out.write(bytes, offset, length);
        int digested = Math.max(0, last.length + length - BackupFile.TRAILER_BYTES);
        int ofLast = Math.min(digested, last.length);
        int ofNew = digested - ofLast;
        digest.update(last, 0, ofLast);
        digest.update(bytes, offset, ofNew);
        last = ByteBuffer.allocate(last.length + length - digested)
                .put(last, ofLast, last.length - ofLast)
                .put(bytes, offset + ofNew, length - ofNew)
                .array();
    }

    /** Whether nothing was written yet. */
    public boolean isEmpty() {
        return isEmpty;
    }

    /** @throws StoreException when the bytes written are not a complete backup */
    public void verify() {
        String expected = HexFormat.of().formatHex(digest.digest()) + '\n';
        if (!expected.equals(new String(last, StandardCharsets.US_ASCII))) {
            throw new StoreException("what came is not a whole backup: its SHA-256 is not that of its last line");
        }
    }
}
