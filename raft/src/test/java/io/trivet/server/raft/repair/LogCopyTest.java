package io.trivet.server.raft.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import io.trivet.server.log.RecordSource;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.storage.JRaftLogStorage;
import io.trivet.server.raft.storage.NewRaftDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log is written as the terms of its entries from index 1 on, with a dot for one that it does not have. */
class LogCopyTest {
    private static final LogId NONE = new LogId(0, 0);

    @TempDir
    private Path folder;

    private static LogCopy.Source log(String terms, long committed) {
        RecordSource records = index -> index < 1 || index > terms.length() || terms.charAt((int) index - 1) == '.'
                ? null
                : record(index, terms.charAt((int) index - 1) - '0');
        return new LogCopy.Source(terms, from -> records.read(from, 1), committed);
    }

    private static byte[] record(long index, long term) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, term));
        entry.setData(ByteBuffer.allocate(1));
        entry.setChecksum(entry.checksum());
        return JRaftLogStorage.record(entry).data();
    }

    /** Null if the copy is not complete. */
    private String copy(LogId base, LogId last, LogId applied, LogCopy.Source... sources) throws IOException {
        if (!new LogCopy(List.of(sources), last, applied).write(new NewRaftDirectory(folder), base)) {
            return null;
        }
        try (SegmentedLog log = SegmentedLog.forReading(folder.resolve("log"))) {
            StringBuilder terms = new StringBuilder(".".repeat((int) log.firstIndex() - 1));
            for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
                terms.append(JRaftLogStorage.decode(log.read(index)).getId().getTerm());
            }
            return terms.toString();
        }
    }

    @Test
    void when_twoLogsHaveHolesInDifferentPlaces_then_theyMakeAWholeOne() throws IOException {
        assertEquals(
                "11222333", copy(NONE, new LogId(8, 3), NONE, log("11.22333", 0), log("112223.3", 0), log("1", 0)));
    }

    @Test
    void when_noLogHasAnEntry_then_thereIsNoCopy() throws IOException {
        assertNull(copy(NONE, new LogId(5, 2), NONE, log("11.22", 0), log("11.22", 0)));
    }

    @Test
    void when_onlyAReplacedEntryFitsTheHole_then_itIsNotTaken() throws IOException {
        assertNull(copy(NONE, new LogId(5, 3), NONE, log("11.33", 0), log("1122", 0)));
        assertNull(copy(NONE, new LogId(5, 3), NONE, log("11.33", 0), log("11222", 0)));
    }

    @Test
    void when_aLogBeginsAfterTheSnapshot_then_itMustKnowThatAsCommitted() throws IOException {
        assertEquals("...23", copy(new LogId(3, 2), new LogId(5, 3), NONE, log("...23", 3)));
        assertNull(copy(new LogId(3, 2), new LogId(5, 3), NONE, log("...23", 2)));
        assertNull(copy(new LogId(3, 2), new LogId(5, 1), NONE, log("11111", 2)));
    }

    @Test
    void when_theSnapshotReachesTheLastEntry_then_theLogIsEmpty() throws IOException {
        assertEquals("......", copy(new LogId(6, 3), new LogId(5, 3), NONE));
    }

    @Test
    void when_theOthersHaveAnotherEntryThanThisNodeHasApplied_then_thereIsNoCopy() throws IOException {
        assertNull(copy(NONE, new LogId(4, 3), new LogId(3, 2), log("1133", 4)));
    }
}
