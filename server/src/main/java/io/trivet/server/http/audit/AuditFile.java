package io.trivet.server.http.audit;

import io.trivet.statemachine.disk.Disk;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An append-only file of lines, with rotation. A full file is renamed to {@code name.1}, the previous one to
 * {@code name.2} and so on, and the oldest is deleted. When another program has moved the file away, a new one is
 * started. After a failure the next call reopens the file. Used by one thread at a time; every method blocks.
 */
final class AuditFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);
    private static final int BUFFER_BYTES = 64 << 10;

    private final Path path;
    private final long maxBytes;
    private final int maxFiles;
    private @Nullable OpenFile open;
    private long full;
    private boolean isSynced = true;

    /** The permissions of the last full file, which the next one gets: its readers are the same. */
    private Set<PosixFilePermission> permissions = Set.of();

    /** @param key distinguishes the file from another one with the same name; null where the file system has none */
    private record OpenFile(FileChannel channel, @Nullable Object key) {}

    /**
     * Does not open the file yet.
     *
     * @param maxBytes the size at which the file is full
     * @param maxFiles the maximum number of files, at least 2
     */
    AuditFile(Path path, long maxBytes, int maxFiles) {
        this.path = path;
        this.maxBytes = maxBytes;
        this.maxFiles = maxFiles;
        this.full = maxBytes;
    }

    /**
     * Adds lines, all or none.
     *
     * @param synced whether all lines so far have to be on disk when this returns
     */
    void append(List<byte[]> lines, boolean synced) throws IOException {
        try {
            FileChannel channel = open();
            if (channel.size() >= full) {
                replace(channel.size());
                channel = open();
            }
            write(channel, lines, synced);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private FileChannel open() throws IOException {
        OpenFile file = open;
        if (file != null && isInPlace(file)) {
            return file.channel;
        }
        close();
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new FileSystemException(path.toString(), null, "it is no regular file");
        }
        boolean isNew = Files.notExists(path);
        FileChannel channel =
                Disk.createFile(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
        open = new OpenFile(channel, attributes().fileKey());
        if (isNew) {
            if (!permissions.isEmpty()) {
                Files.setPosixFilePermissions(path, permissions);
            }
            Disk.sync(Disk.parent(path));
        } else if (!endsWithLine()) { // a kill -9, a power cut or a full disk has left a partial line
            channel.write(ByteBuffer.wrap(new byte[] {'\n'}));
        }
        return channel;
    }

    private boolean isInPlace(OpenFile file) throws IOException {
        try {
            return file.key == null || file.key.equals(attributes().fileKey());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private BasicFileAttributes attributes() throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class);
    }

    private boolean endsWithLine() throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return channel.size() == 0 || channel.read(last, channel.size() - 1) < 1 || last.get(0) == '\n';
        }
    }

    private void write(FileChannel channel, List<byte[]> lines, boolean synced) throws IOException {
        long end = channel.size();
        try {
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
            for (byte[] line : lines) {
                out.write(line);
            }
            out.flush();
            isSynced &= lines.isEmpty();
            if (synced && !isSynced) {
                channel.force(false);
                isSynced = true;
            }
        } catch (IOException e) {
            channel.truncate(end); // the lines will be written again
            throw e;
        }
    }

    /**
     * Rotates the file. If the directory allows no renaming, the file keeps growing, so that lines are still written.
     */
    private void replace(long size) {
        try {
            rotate();
            full = maxBytes;
        } catch (IOException e) {
            full = size + maxBytes;
            LOG.warn("{} is full, but cannot be renamed, and grows on: {}", path, Disk.reason(e));
        }
    }

    private void rotate() throws IOException {
        permissions = Disk.permissions(path);
        int free = 1;
        while (free < maxFiles - 1 && Files.exists(numbered(free))) {
            free++;
        }
        for (int number = free; number > 0; number--) {
            Files.move(numbered(number - 1), numbered(number), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private Path numbered(int number) {
        return number == 0 ? path : path.resolveSibling(path.getFileName() + "." + number);
    }

    @Override
    public void close() {
        OpenFile file = open;
        open = null;
        if (file == null) {
            return;
        }
        try (FileChannel channel = file.channel) {
            channel.force(false);
        } catch (IOException e) {
            LOG.debug("{} was closed with an error", path, e);
        }
    }
}
