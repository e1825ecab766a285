package io.trivet.server.cli;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** A ZIP file whose entries are best effort: one that cannot be produced contains the reason instead. */
final class DebugArchive implements AutoCloseable {
    private final ZipOutputStream zip;

    /** @throws IOException also if the file already exists */
    DebugArchive(Path file) throws IOException {
        OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        zip = new ZipOutputStream(out);
    }

    void add(String name, Callable<byte[]> content) throws IOException {
        byte[] bytes;
        try {
            bytes = content.call();
        } catch (Exception e) { // the other entries are useful without this one
            String why = e instanceof IOException io ? Disk.reason(io) : e.toString();
            bytes = ("not available: " + why + "\n").getBytes(StandardCharsets.UTF_8);
        }
        zip.putNextEntry(new ZipEntry(name));
        zip.write(bytes);
        zip.closeEntry();
    }

    @Override
    public void close() throws IOException {
        zip.close();
    }
}
