package io.trivet.server.archive.run;

import io.trivet.server.archive.ArchiveSegment;
import io.trivet.server.archive.ObjectName;
import io.trivet.server.archive.Point;
import io.trivet.server.archive.SegmentWriter;
import io.trivet.server.archive.Stamp;
import io.trivet.statemachine.command.Entry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The segment that is being written to a file. Not thread-safe. */
final class OpenSegment {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    private final Path file;
    private final Stamp previous;
    private final ArchiverPolicy policy;
    private final OutputStream out;
    private final SegmentWriter writer;
    private Point end;
    private long bytes;

    /** @param end the end of the first entries that will be added */
    OpenSegment(Path file, Stamp previous, Point end, ArchiverPolicy policy) throws IOException {
        this.file = file;
        this.previous = previous;
        this.end = end;
        this.policy = policy;
        this.out = Files.newOutputStream(file);
        try {
            this.writer = new SegmentWriter(policy.recipients().encrypt(out), previous);
        } catch (IOException e) {
            discard();
            throw e;
        }
    }

    /** The entry before the segment's first. */
    Stamp previous() {
        return previous;
    }

    /** @param entries empty if only the end point is updated */
    void add(List<Entry> entries, Point newEnd) throws IOException {
        for (Entry entry : entries) {
            writer.add(entry);
            bytes += ArchiveSegment.size(entry);
        }
        end = end.max(newEnd);
    }

    boolean isFull() {
        return bytes >= ArchiveSegment.FULL_BYTES;
    }

    void finish(TimelineSession session, Spool spool) throws IOException {
        ObjectName name = session.withWriter(policy.segment(session.id(), previous.index(), end));
        writer.finish(name);
        spool.add(session, name, file);
    }

    /** Closes and deletes the file after a failure. */
    void discard() {
        try (out) {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.debug("cannot discard {}", file, e);
        }
    }
}
