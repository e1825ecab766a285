package io.trivet.server.archive.replay;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.trivet.server.archive.ArchiveException;
import io.trivet.server.archive.ArchiveSegment;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.age.AgeException;
import io.trivet.server.archive.age.Identities;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.archive.replay.UnusableObjectException.Kind;
import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.command.NewerFormatException;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.apache.commons.io.function.IOFunction;

/**
 * Reads and decrypts objects. It distinguishes an unusable object from a failure of the bucket or of the local disk.
 * Thread-safe.
 */
public final class Archive {
    private static final int BUFFER_BYTES = 256 << 10;

    private final Bucket bucket;
    private final Identities identities;

    public Archive(Bucket bucket, Identities identities) {
        this.bucket = bucket;
        this.identities = identities;
    }

    Bucket bucket() {
        return bucket;
    }

    static void list(Bucket bucket, String prefix, Bucket.Listing listing) throws ArchiveException {
        try {
            bucket.list(prefix, listing);
        } catch (BucketException e) {
            throw new ArchiveException(e);
        } catch (IOException e) {
            throw new ArchiveException(ExitCode.STORAGE, "cannot list " + bucket + ": " + Disk.reason(e), e);
        }
    }

    ArchiveSegment segment(ObjectName name) throws UnusableObjectException, ArchiveException {
        try {
            ArchiveSegment segment = read(name, decrypted -> ArchiveSegment.read(name, decrypted));
            segment.entries().forEach(entry -> ProposalCodec.wallMillis(entry.data())); // fails for a newer format
            return segment;
        } catch (NewerFormatException e) {
            throw UnusableObjectException.newer(name, e);
        } catch (StoreException e) {
            throw UnusableObjectException.corrupt(name, String.valueOf(e.getMessage()), e);
        }
    }

    /** Decrypts an object into a file. */
    void download(ObjectName name, Path file, LongConsumer progress) throws UnusableObjectException, ArchiveException {
        try {
            read(name, decrypted -> copy(decrypted, file, progress));
        } catch (UncheckedIOException e) {
            throw Replica.diskFailure(Disk.parent(file), e);
        }
    }

    /** @throws UncheckedIOException when writing the file fails, as opposed to reading the stream */
    private static long copy(InputStream in, Path file, LongConsumer progress) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long bytes = 0;
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                out.write(buffer, 0, count);
                bytes += count;
                progress.accept(bytes);
            }
            return bytes;
        } catch (AgeException | BucketException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(Disk.reason(e), e);
        }
    }

    @CanIgnoreReturnValue
    private <T> T read(ObjectName name, IOFunction<InputStream, T> reader)
            throws UnusableObjectException, ArchiveException {
        if (name.isEncrypted() && identities.isEmpty()) {
            throw new UnusableObjectException(
                    Kind.LOCKED, name + " is encrypted; name the file with its private key in --identity");
        }
        try (InputStream stored = bucket.get(name.toString());
                InputStream decrypted = name.isEncrypted() ? identities.decrypt(stored) : stored) {
            return reader.apply(decrypted);
        } catch (AgeException e) {
            throw e.isWrongKey()
                    ? new UnusableObjectException(
                            Kind.LOCKED,
                            name + " is encrypted for another key; add the file with that key as --identity",
                            e)
                    : new UnusableObjectException(Kind.CORRUPT, name + " " + e.getMessage(), e);
        } catch (BucketException e) {
            if (e.kind() == BucketException.Kind.MISSING) {
                throw new UnusableObjectException(Kind.MISSING, name + " is missing", e);
            }
            // Fails if the whole bucket is down, so that no other object is tried.
            list(bucket, name.timeline().prefix() + "base/", item -> {});
            throw new UnusableObjectException(Kind.UNREADABLE, String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new ArchiveException(
                    ExitCode.STORAGE, "cannot read " + name + " in " + bucket + ": " + Disk.reason(e), e);
        }
    }
}
