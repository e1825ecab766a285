package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.BucketException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A range of a file to upload. It is read again for each digest and attempt, so it is never in memory.
 *
 * @param file not a channel, which the interrupt of the SDK's timeout would close
 */
record FilePart(RandomAccessFile file, long start, long length) {
    /** S3 allows 10,000 parts, but some other stores allow only 1,000. */
    private static final int MAX_PARTS = 1_000;

    static RandomAccessFile open(Path file) throws BucketException {
        try {
            return new RandomAccessFile(file.toFile(), "r");
        } catch (IOException e) {
            throw new BucketException(Kind.UNAVAILABLE, "cannot read " + e.getMessage(), e);
        }
    }

    /** Splits this range into at least one part. All but the last have the same size, as R2 requires. */
    List<FilePart> split(long minBytes) {
        long each = Math.max(minBytes, (length + MAX_PARTS - 1) / MAX_PARTS);
        List<FilePart> parts = new ArrayList<>();
        for (long done = 0; done < length || parts.isEmpty(); done += each) {
            parts.add(new FilePart(file, start + done, Math.min(each, length - done)));
        }
        return parts;
    }

    /** The value for {@code Content-MD5}, which every store checks, and Object Lock requires. */
    String md5() throws IOException {
        return Md5Utils.md5AsBase64(stream(() -> {}));
    }

    /** Returns a stream over this range, which reports each read. It need not be closed. */
    InputStream stream(Runnable onRead) {
        return new InputStream() {
            private long done;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] bytes, int offset, int max) throws IOException {
                onRead.run();
                if (done == length) {
                    return -1;
                }
                file.seek(start + done);
                int count = file.read(bytes, offset, (int) Math.min(max, length - done));
                if (count < 0) {
                    throw new EOFException("its source has become shorter");
                }
                done += count;
                return count;
            }
        };
    }
}
