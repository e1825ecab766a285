package io.trivet.server.cli.records;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * A temporary file in which the user edits a value. It has its own directory, where editors leave their backup copies,
 * and no other user can read it.
 */
final class EditedFile {
    private static final int MAX_NAME = 100;

    private final Path directory;
    private final Path file;

    private EditedFile(Path directory, Path file) {
        this.directory = directory;
        this.file = file;
    }

    /** Creates the file. Its name ends like the key, so that editors recognize the format. */
    static EditedFile of(String key, byte[] value) throws IOException {
        String temporary = System.getenv("TMPDIR");
        Path parent =
                Path.of(temporary == null || temporary.isBlank() ? System.getProperty("java.io.tmpdir") : temporary);
        Path directory = Files.createTempDirectory(parent, "trivet-").toAbsolutePath(); // with rwx------
        Path file = directory.resolve(name(key));
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(file, value);
        return new EditedFile(directory, file);
    }

    private static String name(String key) {
        String name = key.substring(key.lastIndexOf('/') + 1).replaceAll("[^A-Za-z0-9._-]", "_");
        String end = name.substring(Math.max(0, name.length() - MAX_NAME));
        return end.matches("\\.*") ? "value" : end;
    }

    Path file() {
        return file;
    }

    byte[] read() throws IOException {
        return Files.readAllBytes(file);
    }

    void delete() throws IOException {
        Disk.deleteTree(directory);
    }
}
