package io.trivet.server.archive.bucket;

import io.trivet.server.archive.bucket.BucketException.Kind;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Objects as files below a directory. */
public final class DirectoryBucket implements Bucket {
    private final Path root;

    public DirectoryBucket(Path root) {
        this.root = root;
    }

    @Override
    public void put(String name, Path file) throws IOException {
        Path object = root.resolve(name);
        Path part = root.resolve(name + ".part");
        Disk.makeFolders(Disk.parent(object));
        Files.copy(file, part, StandardCopyOption.REPLACE_EXISTING);
        Disk.sync(part);
        Disk.rename(part, object);
    }

    @Override
    public InputStream get(String name) throws IOException {
        try {
            return Files.newInputStream(root.resolve(name));
        } catch (NoSuchFileException e) {
            throw new BucketException(Kind.MISSING, root.resolve(name) + " is missing", e);
        }
    }

    @Override
    public void list(String prefix, Listing listing) throws IOException {
        if (!Files.isDirectory(root.resolve(prefix))) {
            return;
        }
        for (Path child : Disk.list(root.resolve(prefix))) {
            String name = prefix + child.getFileName();
            if (Files.isDirectory(child)) {
                list(name + "/", listing);
            } else if (!name.endsWith(".part")) {
                listing.accept(name, Files.size(child));
            }
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(root.resolve(name));
    }

    @Override
    public void deleteAbandoned(String prefix) {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }
}
