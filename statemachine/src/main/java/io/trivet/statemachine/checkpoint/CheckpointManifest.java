package io.trivet.statemachine.checkpoint;

import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.UncachedStream;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.ImmutableFiles;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.statemachine.storage.StoreState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The exact content of a checkpoint directory, as listed in its text file {@value #FILE_NAME}. The manifest is also the
 * head of a {@link BackupFile}. Immutable.
 *
 * @param storeFormat the format version of the copied store
 * @param clusterId the cluster whose store it is a copy of; one line
 * @param index the applied index of the copy
 * @param term the applied term of the copy
 * @param revision the revision of the copy
 * @param compactedRevision the oldest revision that the copy can read
 * @param keys how many keys have a record in the copy
 * @param created when the manifest was written, by the clock of the node that wrote it, in milliseconds
 * @param software the version of the software that wrote it; one line
 * @param parts all other files of the directory, in the order of their names
 */
public record CheckpointManifest(
        int storeFormat,
        String clusterId,
        long index,
        long term,
        long revision,
        long compactedRevision,
        long keys,
        Instant created,
        String software,
        List<CheckpointManifest.Part> parts) {
    /** The name of the manifest's file. */
    public static final String FILE_NAME = "trivet.manifest";

    private static final int MAX_LINE = 1_000;
    private static final String TEMPORARY_NAME = FILE_NAME + ".tmp";

    /** Enough to look up one row of {@code meta}. */
    private static final StoreOptions SMALL = new StoreOptions(1 << 20, 1 << 20, 1 << 20);

    /** @throws IllegalArgumentException when a text is not one line of at most 1,000 characters */
    public CheckpointManifest {
        requireLine("a cluster id", clusterId);
        requireLine("a version", software);
        parts = List.copyOf(parts);
    }

    public static void requireLine(String what, String text) {
        if (text.length() > MAX_LINE || text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(what + " is one line of at most " + MAX_LINE + " characters");
        }
    }

    /**
     * One file of the checkpoint.
     *
     * @param name a plain name, without a directory
     * @param bytes its size
     * @param sha256 its SHA-256 in lower-case hexadecimal
     */
    public record Part(String name, long bytes, String sha256) {
        /**
         * Reads a file, and compares its size, its digest and RocksDB's checksums. Releases up to 0.5.0 computed
         * digests of corrupt files too, so the digest alone is not enough.
         *
         * @throws CorruptException when anything differs
         */
        public void verify(Path file) throws IOException {
            verify(file, false);
        }

        /** Verifies a file as {@link #verify(Path)} does, but bypasses the page cache. */
        public void scrub(Path file) throws IOException {
            verify(file, true);
        }

        private void verify(Path file, boolean isUncached) throws IOException {
            long size = Files.size(file);
            if (size != bytes) {
                throw new CorruptException(
                        "the checkpoint's file " + file + " has " + size + " bytes instead of " + bytes, null);
            } else if (!(isUncached
                            ? CheckpointManifest.sha256(UncachedStream.open(file))
                            : CheckpointManifest.sha256(file))
                    .equals(sha256)) {
                throw new CorruptException("the checkpoint's file " + file + " is damaged: its SHA-256 differs", null);
            } else if (isUncached && ImmutableFiles.isImmutable(file)) {
                ImmutableFiles.scrub(file);
            } else if (ImmutableFiles.isImmutable(Path.of(name))) {
                ImmutableFiles.verify(file, name);
            }
        }
    }

    /**
     * Requires the copy to contain every entry that its store had applied before. RocksDB mistakes some corruption in
     * its list of files for the end of that list, and opens an earlier state.
     *
     * @throws CorruptException when the copy's index is lower
     */
    public void requireIndex(long applied) {
        if (index < applied) {
            throw new CorruptException(
                    "the store's files end at index " + index + ", but it has applied index " + applied, null);
        }
    }

    /** The sizes of all parts together, in bytes. */
    public long partBytes() {
        return parts.stream().mapToLong(Part::bytes).sum();
    }

    /**
     * Reads every file of a checkpoint and writes the manifest beside them; all of it is on disk when this returns. The
     * store's description is read from the checkpoint itself. Nothing else in the directory changes. Any thread.
     *
     * @param directory a directory that {@code Store.checkpoint} made
     * @param software the version of this software
     * @param created the time, which is truncated to milliseconds
     * @throws IllegalArgumentException when the version is not one line
     * @throws CorruptException when a file fails RocksDB's checksums
     * @throws StoreException when the directory cannot be read or written, or holds anything but the files of a store
     */
    public static CheckpointManifest write(Path directory, String software, Instant created) {
        return write(directory, software, created, new KnownDigests());
    }

    /**
     * Writes the manifest, but reads only those table files that are new since the checkpoint that was last described
     * with these digests.
     */
    public static CheckpointManifest write(Path directory, String software, Instant created, KnownDigests digests) {
        try {
            Files.deleteIfExists(directory.resolve(FILE_NAME));
            Files.deleteIfExists(directory.resolve(TEMPORARY_NAME));
            CheckpointManifest manifest =
                    describe(directory, software, created.truncatedTo(ChronoUnit.MILLIS), digests);
            Path temporary = directory.resolve(TEMPORARY_NAME);
            Files.write(temporary, manifest.encode());
            Disk.syncDirectory(directory);
            Disk.rename(temporary, directory.resolve(FILE_NAME));
            return manifest;
        } catch (IOException e) {
            throw new StoreException("cannot write the manifest of " + directory + ": " + Disk.reason(e), e);
        }
    }

    private static CheckpointManifest describe(Path directory, String software, Instant created, KnownDigests digests)
            throws IOException {
        int format;
        StoreState state;
        String clusterId;
        try (Database database = Database.openToRead(directory, SMALL)) {
            state = Meta.open(database);
            format = Meta.format(database);
            clusterId = Meta.clusterId(database);
        }
        return new CheckpointManifest(
                format,
                clusterId,
                state.appliedIndex(),
                state.appliedTerm(),
                state.revision(),
                state.compactedRevision(),
                state.keys(),
                created,
                software,
                partsIn(directory, digests));
    }

    /**
     * Reads only the manifest. Any thread.
     *
     * @throws StoreException when it is missing, corrupt, or of a newer format
     */
    public static CheckpointManifest read(Path directory) {
        try {
            return ManifestText.parse(Files.readString(directory.resolve(FILE_NAME)), directory);
        } catch (NoSuchFileException e) {
            throw new StoreException("the checkpoint " + directory + " has no " + FILE_NAME, e);
        } catch (CharacterCodingException e) {
            throw new CorruptException("the manifest of " + directory + " is damaged: it is not UTF-8", e);
        } catch (IOException e) {
            throw unread("the manifest of " + directory, e);
        }
    }

    /**
     * Parses the bytes of a file {@value #FILE_NAME}. Any thread.
     *
     * @param directory the directory that they belong in, for error messages
     * @throws StoreException when they are corrupt, or of a newer format
     */
    public static CheckpointManifest decode(byte[] bytes, Path directory) {
        return ManifestText.parse(new String(bytes, StandardCharsets.UTF_8), directory);
    }

    /** The bytes of the file {@value #FILE_NAME}. */
    byte[] encode() {
        return ManifestText.format(this).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Reads the manifest and every file of a checkpoint and compares them. Any thread.
     *
     * @throws StoreException when anything is missing, extra, truncated or changed; its message names the first problem
     */
    public static CheckpointManifest verify(Path directory) {
        CheckpointManifest manifest = read(directory);
        try {
            manifest.requireNames(directory);
            for (Part expected : manifest.parts) {
                expected.verify(directory.resolve(expected.name()));
            }
            return manifest;
        } catch (IOException e) {
            throw unread("the checkpoint " + directory, e);
        }
    }

    private static StoreException unread(String what, IOException e) {
        String message = "cannot read " + what + ": " + Disk.reason(e);
        return Disk.isUnreadable(e) ? new CorruptException(message, e) : new StoreException(message, e);
    }

    private void requireNames(Path directory) throws IOException {
        Set<String> expected = parts.stream().map(Part::name).collect(Collectors.toCollection(LinkedHashSet::new));
        for (Path file : contents(directory)) {
            if (!expected.remove(file.getFileName().toString())) {
                throw new StoreException("the checkpoint has a file that its manifest does not name: " + file);
            }
        }
        if (!expected.isEmpty()) {
            throw new StoreException("the checkpoint lacks a file: "
                    + directory.resolve(expected.iterator().next()));
        }
    }

    private static List<Part> partsIn(Path directory, KnownDigests digests) throws IOException {
        List<Path> files = contents(directory);
        List<String> sha256 = digests.sha256(files);
        List<Part> parts = new ArrayList<>();
        for (int i = 0; i < files.size(); i++) {
            Path file = files.get(i);
            parts.add(new Part(file.getFileName().toString(), Files.size(file), sha256.get(i)));
        }
        parts.sort(Comparator.comparing(Part::name));
        return parts;
    }

    /** Lists all files except the manifest, and fails unless each is a regular file. */
    private static List<Path> contents(Path directory) throws IOException {
        List<Path> contents = new ArrayList<>(Disk.list(directory));
        contents.remove(directory.resolve(FILE_NAME));
        for (Path file : contents) {
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new StoreException("the checkpoint holds something that is not a plain file: " + file);
            }
        }
        return contents;
    }

    static String sha256(Path file) throws IOException {
        // Unlike the stream of Files, this one fails when the thread is interrupted, so a shutdown does not wait for a
        // large file.
        return sha256(Channels.newInputStream(FileChannel.open(file)));
    }

    /** Hashes a stream, and closes it. */
    private static String sha256(InputStream file) throws IOException {
        MessageDigest digest = Sha256.digest();
        try (InputStream in = new DigestInputStream(file, digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
