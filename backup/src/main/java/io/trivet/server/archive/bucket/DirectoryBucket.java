package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Objects as files below a directory, which other processes may use at the same time. */
public final class DirectoryBucket implements Bucket {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryBucket.class);
    private static final Pattern PART = Pattern.compile(".*\\.[0-9a-f]{16}\\.part");

    /** A part file that is unmodified for this long is abandoned: one that is being written changes continuously. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    /**
     * How many bytes are written between two syncs. Syncing a whole base at once would stall a node on the same disk.
     */
    private static final long STEP_BYTES = 8 << 20;

    private static final int MAX_ATTEMPTS = 20;

    private static final Comparator<String> ORDER =
            Comparator.comparing(name -> name.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    private final Path root;
    private final Set<Path> skipped = ConcurrentHashMap.newKeySet();

    /** @param root is never created: if it is missing, its disk may not be mounted */
    public DirectoryBucket(Path root) {
        this.root = root;
    }

    /** Fails unless the directory exists. */
    public static DirectoryBucket open(Path root) throws BucketException {
        DirectoryBucket bucket = new DirectoryBucket(root);
        bucket.requireRoot();
        return bucket;
    }

    /** Creates the directory if it is missing. */
    public static DirectoryBucket create(Path root) throws BucketException {
        try {
            Disk.makeDirectories(root);
        } catch (IOException e) {
            if (!Files.exists(root)) {
                throw failure("cannot create the directory " + root, e);
            }
        }
        return open(root);
    }

    private void requireRoot() throws BucketException {
        boolean isDirectory;
        try {
            isDirectory = Files.readAttributes(root, BasicFileAttributes.class).isDirectory();
        } catch (NoSuchFileException e) {
            throw new BucketException(
                    Kind.REFUSED,
                    "there is no directory " + root + "; check the path, and that its disk is mounted",
                    e);
        } catch (IOException e) {
            throw failure("cannot open the directory " + root, e);
        }
        if (!isDirectory) {
            throw new BucketException(Kind.REFUSED, root + " is a file, but an archive is a directory", null);
        }
    }

    @Override
    public String put(String name, Path file) throws IOException {
        requireRoot();
        Path object = root.resolve(name);
        String random = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        Path part = root.resolve(name + "." + random + ".part");
        List<Path> directories = directories(name);
        try (FileChannel source = FilePart.open(file).getChannel()) {
            FreeSpace.require(root, source.size());
            try (FileChannel target = createPart(directories, part)) {
                copy(source, target);
            }
            Files.move(part, object, StandardCopyOption.ATOMIC_MOVE);
            for (Path directory : directories) { // including those that another process created and may not have synced
                Disk.sync(directory);
            }
            Disk.sync(root);
            return version(object);
        } catch (IOException e) {
            deleteQuietly(part);
            throw failure("cannot write " + object, e);
        }
    }

    /** A file's version. The ctime also covers ACL changes, but its resolution is coarse. */
    private static String version(Path file) throws IOException {
        return new TreeMap<>(Files.readAttributes(file, "unix:ctime,ino,size,mode,uid,gid"))
                .values()
                .toString();
    }

    /** The directories between the root and an object, outermost first. */
    private List<Path> directories(String name) {
        List<Path> directories = new ArrayList<>();
        for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
            directories.add(root.resolve(name.substring(0, slash)));
        }
        return directories;
    }

    /**
     * Creates the part file and its directories. Retries, because a concurrent {@link #delete} may remove a directory
     * while it is still empty.
     */
    private static FileChannel createPart(List<Path> directories, Path part) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                for (Path directory : directories) {
                    createDirectory(directory);
                }
                return Disk.createFile(part, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            } catch (NoSuchFileException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static void createDirectory(Path directory) throws IOException {
        try {
            Disk.restrictToOwner(Files.createDirectory(directory));
        } catch (FileAlreadyExistsException e) {
            // if it is a file, the next step fails
        }
    }

    private static void copy(FileChannel source, FileChannel target) throws IOException {
        long size = source.size();
        long position = 0;
        do {
            long count = source.transferTo(position, Math.min(STEP_BYTES, size - position), target);
            if (count == 0 && position < size) {
                throw new IOException("its source has become shorter");
            }
            position += count;
            target.force(true);
        } while (position < size);
    }

    private static void deleteQuietly(Path path) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            // a part file is left to deleteAbandoned; a directory is still in use
        }
    }

    @Override
    public InputStream get(String name) throws IOException {
        Path object = root.resolve(name);
        try {
            long size = Files.size(object);
            return new ObjectStream(object, FileChannel.open(object), size);
        } catch (NoSuchFileException e) {
            requireRoot();
            throw new BucketException(Kind.MISSING, object + " is missing", e);
        } catch (IOException e) {
            throw failure("cannot read " + object, e);
        }
    }

    @Override
    public void list(String prefix, String from, Listing listing) throws IOException {
        walk(prefix, from, file -> {
            if (!PART.matcher(file.name()).matches()) {
                listing.accept(file);
            }
        });
    }

    private void walk(String prefix, String from, Listing visitor) throws IOException {
        requireRoot();
        walk(prefix, from, root.resolve(prefix), new HashSet<>(), visitor);
        requireRoot(); // if the root has vanished, the remaining objects would only appear to be deleted
    }

    /** @param ancestors the ancestor directories, to detect cycles of symbolic links */
    private void walk(String prefix, String from, Path directory, Set<Path> ancestors, Listing visitor)
            throws IOException {
        Path real;
        List<String> children;
        try {
            real = directory.toRealPath();
            children = children(directory);
        } catch (NoSuchFileException e) {
            return;
        } catch (IOException e) {
            throw failure("cannot list " + directory, e);
        }
        if (!ancestors.add(real)) {
            return;
        }
        for (String child : children) {
            String name = prefix + child;
            if (name.compareTo(from) >= 0 || from.startsWith(name)) {
                Item file = item(name);
                if (file != null) {
                    visitor.accept(file);
                } else if (name.endsWith("/") && !isForeign(prefix, root.resolve(name))) {
                    walk(name, from, root.resolve(name), ancestors, visitor);
                }
            }
        }
        ancestors.remove(real);
    }

    /**
     * Whether to skip a directory. An unreadable one at the top level may belong to another program. Further down,
     * skipping one would hide part of an archive.
     */
    private boolean isForeign(String prefix, Path directory) {
        if (directory.endsWith("lost+found")) {
            return true;
        } else if (!prefix.isEmpty()) {
            return false;
        }
        try {
            directory.getFileSystem().provider().checkAccess(directory, AccessMode.READ, AccessMode.EXECUTE);
            return false;
        } catch (AccessDeniedException e) {
            if (skipped.add(directory)) {
                LOG.warn("skipping {}, which this user may not read", directory);
            }
            return true;
        } catch (IOException e) {
            return false; // the listing will report the error
        }
    }

    /**
     * Lists names only, because a day's directory may have 100,000 files. Directory names get a trailing slash, so that
     * they sort as in S3.
     */
    private static List<String> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.map(child -> child.getFileName() + (Files.isDirectory(child) ? "/" : ""))
                    .filter(child -> child.indexOf('\uFFFD') < 0) // no archive has a name that cannot be decoded
                    .sorted(ORDER)
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Returns null unless the name is that of a regular file that still exists. */
    private @Nullable Item item(String name) throws BucketException {
        Path path = root.resolve(name);
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            return file.isRegularFile()
                    ? new Item(name, file.size(), file.lastModifiedTime().toInstant(), version(path))
                    : null;
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw failure("cannot list " + Disk.parent(path), e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Path object = root.resolve(name);
        try {
            Files.deleteIfExists(object);
        } catch (IOException e) {
            throw failure("cannot delete " + object, e);
        }
        if (name.contains("/") && Files.isDirectory(Disk.parent(object), LinkOption.NOFOLLOW_LINKS)) {
            deleteQuietly(Disk.parent(object)); // succeeds only if it is empty
        }
    }

    @Override
    public void deleteAbandoned(String prefix) throws IOException {
        Instant limit = Instant.now().minus(ABANDONED_AFTER);
        walk(prefix, "", file -> {
            if (PART.matcher(file.name()).matches() && file.modified().isBefore(limit)) {
                delete(file.name());
            }
        });
    }

    private static BucketException failure(String what, IOException e) {
        if (e instanceof BucketException described) {
            return described;
        }
        String reason = e instanceof ClosedByInterruptException ? "it was interrupted" : Disk.reason(e);
        return new BucketException(Disk.hasFailed(e) ? Kind.UNAVAILABLE : Kind.REFUSED, what + ": " + reason, e);
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }

    /** Reads an object's file, and fails if it has been truncated. */
    private static final class ObjectStream extends InputStream {
        /** The JDK reads a file through a native buffer of the requested size, which the thread then keeps. */
        private static final int MAX_READ_BYTES = 256 << 10;

        private final Path object;
        private final FileChannel file;
        private final long size;

        ObjectStream(Path object, FileChannel file, long size) {
            this.object = object;
            this.file = file;
            this.size = size;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                int count = file.read(ByteBuffer.wrap(bytes, offset, Math.min(length, MAX_READ_BYTES)));
                if (count < 0 && file.position() < size) {
                    throw new IOException("it has become shorter");
                }
                return count;
            } catch (IOException e) {
                throw failure("cannot read " + object, e);
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
