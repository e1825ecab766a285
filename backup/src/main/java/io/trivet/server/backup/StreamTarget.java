package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.statemachine.checkpoint.VerifyingStream;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes a backup to a pipe. What was written cannot be taken back, so the program that reads the pipe must check the
 * exit code.
 */
public final class StreamTarget {
    private final VerifyingStream out;

    public StreamTarget(OutputStream out) {
        this.out = new VerifyingStream(out);
    }

    /** Writes a whole backup. If this fails, another source can be tried unless the output {@link #hasBegun}. */
    public void save(Source source) throws BackupException {
        try {
            source.writeTo(out);
            out.verify();
            out.flush();
        } catch (IOException e) {
            throw Kind.DISK.because("cannot write to standard output: " + e.getMessage(), e);
        } catch (StoreException e) {
            throw source.blame().because(e);
        }
    }

    /** Whether any bytes have been written. */
    public boolean hasBegun() {
        return !out.isEmpty();
    }
}
