package io.trivet.server.directory;

import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.Shortage;
import io.trivet.statemachine.disk.UncachedStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.apache.commons.io.function.IOFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of a data directory's small files, read from the disk and not from the page cache. One rule holds for all of
 * them:
 *
 * <ul>
 *   <li>A file is <b>missing</b> only if the file system says so.
 *   <li>It is <b>corrupt</b> if its content is invalid, or the disk cannot read it. Each restart would fail at the same sector.
 *   <li>Any other error proves nothing about the file, and is thrown. After a shortage of memory or file descriptors,
 *       the read is retried first.
 * </ul>
 *
 * @param content null when the file is missing or corrupt
 * @param corruption null unless it is corrupt
 */
public record SmallFile<T>(
        Path path, @Nullable T content, @Nullable Exception corruption) {
    private static final Logger LOG = LoggerFactory.getLogger(SmallFile.class);

    /** @param decoder throws an {@link IOException} or a {@link StoreException} for invalid content */
    public static <T> SmallFile<T> read(Path path, IOFunction<byte[], T> decoder) throws IOException {
        byte[] bytes;
        try {
            bytes = Shortage.retry(() -> UncachedStream.readAll(path));
        } catch (NoSuchFileException e) {
            return new SmallFile<>(path, null, null);
        } catch (IOException e) {
            if (!Disk.isUnreadable(e)) {
                throw e;
            }
            LOG.warn("cannot read {}: {}; check the disk", path, Disk.reason(e));
            return new SmallFile<>(path, null, e);
        }
        try {
            return new SmallFile<>(path, decoder.apply(bytes), null);
        } catch (IOException | StoreException e) {
            return new SmallFile<>(path, null, e);
        }
    }

    /** Returns the content or a default, for a file that a node can do without. */
    public T orElse(T other) {
        return content == null ? other : content;
    }

    /** Whether the disk failed to read the file, as opposed to its content being invalid. */
    public boolean isUnreadable() {
        return corruption != null && Disk.isUnreadable(corruption);
    }

    /** Why there is no content. */
    public String problem() {
        if (corruption == null) {
            return "the file " + path + " is gone";
        }
        return "the file " + path + (isUnreadable() ? " cannot be read: " : " is damaged: ") + corruption.getMessage();
    }
}
