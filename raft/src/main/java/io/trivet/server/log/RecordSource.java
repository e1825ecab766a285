package io.trivet.server.log;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A source of log records. Two of its records with consecutive indexes were also consecutive in that log. */
public interface RecordSource {
    /** The data of a record; null if this source does not have it. */
    byte @Nullable [] read(long index) throws IOException;

    /**
     * The data of the records from an index on, up to the first that is missing or corrupt. Stops at about
     * {@code maxBytes}, but not before it has two records.
     */
    default List<byte[]> read(long from, int maxBytes) throws IOException {
        List<byte[]> records = new ArrayList<>();
        long bytes = 0;
        try {
            for (byte[] next;
                    (bytes < maxBytes || records.size() < 2) && (next = read(from + records.size())) != null; ) {
                records.add(next);
                bytes += next.length;
            }
        } catch (IOException e) {
            if (!(e instanceof CorruptLogException || Disk.isUnreadable(e))) {
                throw e;
            }
        }
        return records;
    }
}
