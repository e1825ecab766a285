package io.trivet.server.archive.run;

import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.Stamp;
import io.trivet.server.archive.WorkDirectory;
import io.trivet.server.archive.bucket.Bucket;
import io.trivet.server.archive.bucket.BucketException;
import io.trivet.server.archive.bucket.FreeSpace;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.FileTarget;
import io.trivet.server.backup.Progress;
import io.trivet.server.backup.Source;
import io.trivet.server.backup.Target.Saved;
import io.trivet.server.text.Sizes;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes a base when one is due. It needs twice the size of the store in the work directory. Not thread-safe. */
final class BaseTask {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration IDLE = Duration.ofMillis(250);

    /**
     * An encrypted base that is ready for upload.
     *
     * @param savedAt when its download from the node finished, by the monotonic clock
     */
    private record Ready(TimelineSession session, ObjectName name, Path file, long savedAt) {}

    private final List<Member> members;
    private final LogFollower follower;
    private final Bucket bucket;
    private final WorkDirectory work;
    private final ArchiverPolicy policy;
    private final Clocks clocks;
    private @Nullable Ready ready;

    /** The name of the last base, with its session as the writer. */
    private @Nullable ObjectName lastName;

    BaseTask(
            List<Member> members,
            LogFollower follower,
            Bucket bucket,
            WorkDirectory work,
            ArchiverPolicy policy,
            Clocks clocks) {
        this.members = members;
        this.follower = follower;
        this.bucket = bucket;
        this.work = work;
        this.policy = policy;
        this.clocks = clocks;
    }

    Duration step() throws IOException {
        TimelineSession session = follower.session();
        if (session == null) {
            return IDLE;
        }
        try {
            if (ready == null && session.isCurrent() && session.needsBase(policy.baseEvery())) {
                ready = fromAnyMember(session);
            }
            if (ready != null && upload(ready)) {
                Path file = ready.file();
                ready = null;
                Files.deleteIfExists(file);
            }
            return IDLE;
        } catch (IOException e) {
            session.baseFailed();
            throw e;
        }
    }

    /**
     * Uploads a base, and returns false if it must wait. It waits until the log up to it is uploaded, and until a
     * quorum confirms that the cluster still had the timeline's history after the download.
     */
    private boolean upload(Ready base) throws IOException {
        TimelineSession session = base.session();
        Point end = base.name().end();
        if (Files.notExists(base.file())) {
            return true;
        } else if (session.history().contradicts(end.stamp())) {
            ready = null;
            Files.delete(base.file());
            throw new IOException("the backup ends with an entry that is not in the log, at index " + end.index());
        } else if (!session.hasStored(end.index()) || !session.history().isConfirmedSince(base.savedAt())) {
            return session != follower.session();
        }
        Upload upload = Upload.put(bucket, base.name(), base.file());
        LOG.info("stored a base of {} at revision {}", Sizes.format(upload.bytes()), end.revision());
        session.uploaded(new TimelineSession.Base(upload, base.savedAt(), mayRead(base.name())));
        return true;
    }

    private boolean mayRead(ObjectName name) throws IOException {
        try {
            bucket.probe(name.toString());
        } catch (BucketException e) {
            if (e.kind() == BucketException.Kind.REFUSED) {
                LOG.warn("the archiver checks only the names and sizes of its objects: {}", e.getMessage());
                return false;
            }
        }
        return true;
    }

    private Ready fromAnyMember(TimelineSession session) throws IOException {
        List<String> failures = new ArrayList<>();
        int first = follower.current();
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get((first + i) % members.size());
            Path plain = work.newFile();
            Instant requestedAt = clocks.now();
            try {
                Saved saved = serves(member, session)
                        ? new FileTarget(plain, true).save(withSpaceCheck(member.backup()), Progress.NONE)
                        : null;
                if (saved != null && serves(member, session)) {
                    return encrypt(session, saved, requestedAt);
                }
                failures.add(member + " is of another cluster");
            } catch (MemberException e) {
                failures.add(String.valueOf(e.getMessage()));
            } catch (BackupException e) {
                if (e.kind() != BackupException.Kind.NODE) {
                    throw new IOException(e.getMessage(), e);
                }
                failures.add(String.valueOf(e.getMessage()));
            } finally {
                Files.deleteIfExists(plain);
            }
        }
        throw new IOException(String.join("; ", failures));
    }

    /**
     * Whether a member belongs to the timeline's incarnation. A backup does not name its incarnation, so this is
     * checked before and after the download.
     */
    private static boolean serves(Member member, TimelineSession session) throws MemberException {
        return LogFollower.isOf(session.id(), member.log(OptionalLong.empty(), true));
    }

    /** @param requestedAt the backup has every write that was acknowledged before this time */
    private Ready encrypt(TimelineSession session, Saved saved, Instant requestedAt) throws IOException {
        long savedAt = clocks.nanoTime();
        CheckpointManifest manifest = saved.backup().manifest();
        Stamp stamp = new Stamp(manifest.index(), manifest.term(), saved.wallMillis());
        Instant complete =
                manifest.created().isBefore(requestedAt) ? manifest.created() : requestedAt; // one clock may be ahead
        Instant time = Instant.ofEpochMilli(Math.max(complete.toEpochMilli(), stamp.wallMillis()));
        Path file = work.newFile();
        try (OutputStream raw = Files.newOutputStream(file);
                OutputStream out = policy.recipients().encrypt(raw)) {
            Files.copy(saved.file(), out);
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
        Point end = new Point(stamp, manifest.revision(), true, time);
        return new Ready(session, name(session, end), file, savedAt);
    }

    /**
     * Returns a name that no earlier base has. Two bases have the same end if the cluster is idle and its last write is
     * dated in the future. The later one then keeps a random writer.
     */
    private ObjectName name(TimelineSession session, Point end) {
        ObjectName random = policy.base(session.id(), end);
        ObjectName own = session.withWriter(random);
        boolean isTaken = own.equals(lastName);
        lastName = own;
        return isTaken ? random : own;
    }

    /** Wraps a source so that the download fails before it leaves too little space for the encrypted copy. */
    private Source withSpaceCheck(Source source) {
        return new Source() {
            @Override
            public void writeTo(OutputStream out) throws IOException, BackupException {
                source.writeTo(new SpaceCheck(out));
            }

            @Override
            public BackupException.Kind blame() {
                return source.blame();
            }

            @Override
            public String toString() {
                return source.toString();
            }
        };
    }

    private final class SpaceCheck extends FilterOutputStream {
        private static final long STEP_BYTES = 16 << 20;

        private long written;
        private long allowed;

        SpaceCheck(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {

            written += length;
            if (written > allowed) {
                allowed = written + STEP_BYTES;
                FreeSpace.require(work.path(), allowed + STEP_BYTES);
            }
            out.write(bytes, offset, length);
        }
    }
}
