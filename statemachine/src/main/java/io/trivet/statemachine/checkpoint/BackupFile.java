package io.trivet.statemachine.checkpoint;

import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A checkpoint as one file, written and read sequentially:
 *
 * <ol>
 *   <li>the line {@code trivet-backup 1},
 *   <li>the text of the {@link CheckpointManifest}, whose last line is its own SHA-256,
 *   <li>the bytes of the parts, in the manifest's order,
 *   <li>the trailer: the SHA-256 of every byte before it in hexadecimal, and a newline. Nothing follows.
 * </ol>
 *
 * <p>The static methods may be called from any thread and hold no more than the manifest and a buffer in memory.
 *
 * @param manifest describes the content
 * @param bytes the size of the whole file
 * @param digest the trailer's 64 digits, which identify the backup
 */
public record BackupFile(CheckpointManifest manifest, long bytes, String digest) {
    public static final String MAGIC = "trivet-backup ";
    static final int VERSION = 1;

    /** The trailer's digits and its newline. */
    static final int TRAILER_BYTES = 64 + 1;

    private static final int BUFFER_BYTES = 256 << 10;

    /** The size in bytes of the backup file of a checkpoint. */
    public static long length(CheckpointManifest manifest) {
        return head(manifest).length + manifest.partBytes() + TRAILER_BYTES;
    }

    private static byte[] head(CheckpointManifest manifest) {
        byte[] line = (MAGIC + VERSION + '\n').getBytes(StandardCharsets.US_ASCII);
        byte[] text = manifest.encode();
        return new ByteWriter(line.length + text.length).raw(line).raw(text).toBytes();
    }

    /**
     * Writes the backup file of a checkpoint, {@link #length} bytes, and compares the parts with the manifest on the way. It
     * is complete only when this returns. Neither syncs nor closes the stream.
     *
     * @param checkpoint a directory with a manifest
     * @throws IOException when the stream fails
     * @throws StoreException when the checkpoint cannot be read or is corrupt
     */
    public static BackupFile write(Path checkpoint, OutputStream out) throws IOException {
        CheckpointManifest manifest = CheckpointManifest.read(checkpoint);
        MessageDigest whole = Sha256.digest();
        byte[] head = head(manifest);
        whole.update(head);
        out.write(head);
        byte[] buffer = new byte[BUFFER_BYTES];
        try (PartDigests digests = new PartDigests(whole)) {
            for (Part part : manifest.parts()) {
                writePart(checkpoint.resolve(part.name()), part, digests, out, buffer);
            }
        }
        String digest = HexFormat.of().formatHex(whole.digest());
        out.write((digest + '\n').getBytes(StandardCharsets.US_ASCII));
        out.flush();
        return new BackupFile(manifest, length(manifest), digest);
    }

    private static void writePart(Path file, Part part, PartDigests digests, OutputStream out, byte[] buffer)
            throws IOException {
        long left = part.bytes();
        try (InputStream in = open(file)) {
            for (int count = read(in, buffer, file); count >= 0; count = read(in, buffer, file)) {
                left -= count;
                if (left < 0) {
                    break;
                }
                digests.write(buffer, count, out);
            }
        }
        if (left != 0 || !digests.endPart().equals(part.sha256())) {
            throw new CorruptException("the checkpoint's file " + file + " is not what its manifest says", null);
        }
    }

    private static InputStream open(Path file) {
        try {
            return Files.newInputStream(file);
        } catch (IOException e) {
            throw new StoreException("cannot read " + file + ": " + Disk.reason(e), e);
        }
    }

    private static int read(InputStream in, byte[] buffer, Path file) {
        try {
            return in.read(buffer);
        } catch (IOException e) {
            throw new StoreException("cannot read " + file + ": " + Disk.reason(e), e);
        }
    }

    /**
     * Reads only the head and the trailer of a backup file. The only digest compared is the manifest's own; for the
     * others see {@link #verify}.
     *
     * @throws StoreException when the file cannot be read, is not a backup, is of a newer format, or has an invalid
     *     manifest or the wrong size
     */
    public static BackupFile inspect(Path file) {
        try (BackupReader reader = new BackupReader(file, bytes -> {})) {
            CheckpointManifest manifest = reader.head();
            reader.skip(manifest.partBytes());
            return new BackupFile(manifest, reader.bytes(), reader.trailer());
        }
    }

    /**
     * Reads a whole backup file and compares every digest.
     *
     * @param progress receives the number of bytes read so far, after each step; on the calling thread
     * @throws StoreException when the file cannot be read, is not a backup, is of a newer format, or anything in it is
     *     missing, extra or changed; its message names the first problem
     */
    public static BackupFile verify(Path file, LongConsumer progress) {
        try (BackupReader reader = new BackupReader(file, progress)) {
            CheckpointManifest manifest = reader.head();
            for (Part part : manifest.parts()) {
                reader.part(part, OutputStream.nullOutputStream());
            }
            return new BackupFile(manifest, reader.bytes(), reader.end());
        } catch (IOException e) {
            throw new StoreException("cannot verify " + file + ": " + Disk.reason(e), e);
        }
    }

    /**
     * Writes the parts of a backup file into a new directory, which {@code Store.open} can then open, and compares every digest on the way.
     * Syncs nothing. A failure removes the directory; a crash leaves part of it.
     *
     * @param directory must not exist; its parent must
     * @param progress receives the number of bytes read so far, on the calling thread
     * @throws StoreException as {@link #verify}, or when the directory exists or cannot be written
     */
    public static BackupFile extract(Path file, Path directory, LongConsumer progress) {
        try {
            return extract(file, directory, progress, part -> {});
        } catch (IOException e) {
            throw new StoreException("cannot extract " + file + " to " + directory + ": " + Disk.reason(e), e);
        }
    }

    /**
     * Extracts as {@link #extract(Path, Path, LongConsumer)} does, and reports each part.
     *
     * @param extracted receives each file once it is complete and its digest is right, on the calling thread
     * @throws IOException when the directory exists or cannot be written
     * @throws StoreException as {@link #verify}
     */
    public static BackupFile extract(Path file, Path directory, LongConsumer progress, Consumer<Path> extracted)
            throws IOException {
        try (BackupReader reader = new BackupReader(file, progress)) {
            CheckpointManifest manifest = reader.head();
            Files.createDirectory(directory);
            try {
                for (Part part : manifest.parts()) {
                    Path target = directory.resolve(part.name());
                    try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
                        reader.part(part, out);
                    }
                    extracted.accept(target);
                }
                return new BackupFile(manifest, reader.bytes(), reader.end());
            } catch (IOException | RuntimeException | Error e) {
                discard(directory, e);
                throw e;
            }
        }
    }

    private static void discard(Path directory, Throwable failure) {
        try {
            Disk.deleteTree(directory);
        } catch (IOException | UncheckedIOException e) {
            failure.addSuppressed(e);
        }
    }
}
