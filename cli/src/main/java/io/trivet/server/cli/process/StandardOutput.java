package io.trivet.server.cli.process;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** The user's standard output. After one failure all calls fail, so the output has no gap, and the cause survives a PrintWriter. */
public final class StandardOutput extends OutputStream {
    /** How the message of a failure begins. */
    public static final String UNWRITABLE = "cannot write to standard output";

    private final OutputStream out = new FileOutputStream(Launcher.output());
    private volatile @Nullable IOException failure;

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
            throw new IOException(UNWRITABLE + ": " + cause.getMessage(), cause);
        }
    }
}
