package io.trivet.server.log;

import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Has records of a log. Two of them with consecutive indexes have followed each other in that log. */
public interface RecordSource {
    /** The data of a record; null when it is not here. */
    byte @Nullable [] read(long index) throws IOException;

    /**
     * The data of the records from an index on, up to the first that is not here or is damaged. They end with about so many bytes, but not
     * before the second.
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
            if (!(e instanceof DamagedLogException || Disk.isUnreadable(e))) {
                throw e;
            }
        }
        return records;
    }
}
