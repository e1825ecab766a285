package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.bucket.Bucket;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** An object that this process has uploaded. */
final class Upload {
    private final ObjectName name;
    private final long bytes;
    private final long checksum;
    private volatile String version;

    Upload(ObjectName name, long bytes, long checksum, String version) {
        this.name = name;
        this.bytes = bytes;
        this.checksum = checksum;
        this.version = version;
    }

    static Upload put(Bucket bucket, ObjectName name, Path file) throws IOException {
        return new Upload(
                name, Files.size(file), checksum(Files.newInputStream(file)), bucket.put(name.toString(), file));
    }

    private static long checksum(InputStream source) throws IOException {
        try (CheckedInputStream in = new CheckedInputStream(source, new CRC32C())) {
            in.transferTo(OutputStream.nullOutputStream());
            return in.getChecksum().getValue();
        }
    }

    ObjectName name() {
        return name;
    }

    long bytes() {
        return bytes;
    }

    /**
     * Whether the object still has the uploaded content. A new version does not prove a change, so in that case the
     * object is read and its checksum compared.
     */
    boolean isUnchanged(Bucket bucket, String listedVersion) throws IOException {
        if (!listedVersion.equals(version) && checksum(bucket.get(name.toString())) != checksum) {
            return false;
        }
        version = listedVersion;
        return true;
    }
}
