package io.trivet.statemachine.checkpoint;

import io.trivet.statemachine.disk.Worker;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Hashes the parts of a {@link BackupFile} while they are copied. Each byte counts for two digests: its part's and the whole file's. A
 * second thread computes the latter. Only one thread may call it.
 */
final class PartDigests implements AutoCloseable {
    private final Worker worker = new Worker("trivet-digest");
    private final MessageDigest part = Sha256.digest();
    private final MessageDigest whole;

    /** @param whole the digest of the whole file; the caller may use it between calls */
    PartDigests(MessageDigest whole) {
        this.whole = whole;
    }

    /** Hashes the first bytes of a buffer, and writes them. */
    void write(byte[] buffer, int count, OutputStream out) throws IOException {
        worker.submit(() -> whole.update(buffer, 0, count));
        part.update(buffer, 0, count);
        out.write(buffer, 0, count);
        worker.await();
    }

    /** Returns the SHA-256 of the current part in hexadecimal, and begins the next part. */
    String endPart() {
        return HexFormat.of().formatHex(part.digest());
    }

    @Override
    public void close() {
        worker.close();
    }
}
