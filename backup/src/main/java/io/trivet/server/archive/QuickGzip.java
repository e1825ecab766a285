package io.trivet.server.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Gzip at its fastest level. Deflate is slowest on incompressible data, so after an incompressible sample, the next 2
 * MiB are stored uncompressed.
 */
final class QuickGzip extends GZIPOutputStream {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int SAMPLE_BYTES = 128 << 10;
    private static final int STORED_BYTES = 2 << 20;
    private static final double USELESS_RATIO = 0.85;

    private boolean isStoring;
    private long readBefore;
    private long writtenBefore;

    QuickGzip(OutputStream target) throws IOException {
        super(target, BUFFER_BYTES, true);
        def.setLevel(Deflater.BEST_SPEED);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        super.write(bytes, offset, length);
        long read = def.getBytesRead() - readBefore;
        if (read >= (isStoring ? STORED_BYTES : SAMPLE_BYTES)) {
            flush(); // so that the output byte count is exact
            isStoring = !isStoring && def.getBytesWritten() - writtenBefore > USELESS_RATIO * read;
            def.setLevel(isStoring ? Deflater.NO_COMPRESSION : Deflater.BEST_SPEED);
            readBefore = def.getBytesRead();
            writtenBefore = def.getBytesWritten();
        }
    }
}
