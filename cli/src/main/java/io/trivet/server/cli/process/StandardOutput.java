package io.trivet.server.cli.process;

import io.trivet.statemachine.disk.OsError;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** The user's standard output. After one failure all calls fail, so the output has no gap, and the cause survives a PrintWriter. */
public final class StandardOutput extends OutputStream {
    /** The start of every failure's message. */
    public static final String UNWRITABLE = "cannot write to standard output";

    private final OutputStream out;
    private volatile @Nullable IOException failure;

    /** The reader has closed the pipe, as head does when it has seen enough. */
    public static final class ClosedPipeException extends IOException {
        private ClosedPipeException(String message, IOException cause) {
            super(message, cause);
        }
    }

    public StandardOutput(OutputStream out) {
        this.out = out;
    }

    @Override
    public void write(int octet) throws IOException {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        flush();
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            failure = e;
            flush();
        }
    }

    @Override
    public void flush() throws IOException {
        IOException cause = failure;
        if (cause != null) {
            String message = UNWRITABLE + ": " + cause.getMessage();
            throw OsError.BROKEN_PIPE.caused(cause)
                    ? new ClosedPipeException(message, cause)
                    : new IOException(message, cause);
        }
    }
}
