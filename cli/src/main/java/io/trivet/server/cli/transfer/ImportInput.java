package io.trivet.server.cli.transfer;

import com.google.common.io.ByteStreams;
import io.trivet.statemachine.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.commons.io.input.TeeInputStream;
import org.apache.commons.io.output.ProxyOutputStream;

/**
 * The input of an import, which is read twice: to check it, and to write its records. A pipe is copied to a temporary file while it
 * is checked. That file has no name, so not even kill -9 leaves it behind.
 */
final class ImportInput implements Closeable {
    private final FileChannel file;
    private final InputStream first;

    private ImportInput(FileChannel file, InputStream first) {
        this.file = file;
        this.first = first;
    }

    static ImportInput ofFile(Path path) throws IOException {
        FileChannel file = FileChannel.open(path);
        return new ImportInput(file, Channels.newInputStream(file));
    }

    /** @param directory where the copy takes space */
    static ImportInput ofPipe(InputStream pipe, Path directory) throws IOException {
        FileChannel copy;
        try {
            copy = FileChannel.open(
                    Files.createTempFile(directory, "trivet-import-", ""),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE); // on Unix, at once
        } catch (IOException e) {
            throw notKept(directory, e);
        }
        OutputStream kept = new ProxyOutputStream(Channels.newOutputStream(copy)) {
            @Override
            protected void handleIOException(IOException e) throws IOException {
                throw notKept(directory, e);
            }
        };
        return new ImportInput(copy, new TeeInputStream(pipe, kept));
    }

    private static IOException notKept(Path directory, IOException cause) {
        return new IOException(
                "cannot keep the input in " + directory + " while it is checked: " + Disk.reason(cause)
                        + "; name another directory with --tmp. Nothing is written",
                cause);
    }

    InputStream first() {
        return first;
    }

    /** The bytes that {@link #first} has returned, even if the file has grown or was replaced since. */
    InputStream again() throws IOException {
        long checked = file.position();
        return ByteStreams.limit(Channels.newInputStream(file.position(0)), checked);
    }

    @Override
    public void close() throws IOException {
        try (file) {
            first.close();
        }
    }
}
