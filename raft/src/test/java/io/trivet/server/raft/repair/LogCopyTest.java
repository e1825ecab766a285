package io.trivet.server.raft.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.server.log.RecordSource;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.storage.EntryCodec;
import io.trivet.server.raft.storage.NewRaftDirectory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log is written as the terms of its entries from index 1 on, with a dot for one that it does not have. */
class LogCopyTest {
    private static final EntryId NONE = EntryId.NONE;

    @TempDir
    private Path folder;

    private static LogCopy.Source log(String terms, long committed) {
        RecordSource records = index -> index < 1 || index > terms.length() || terms.charAt((int) index - 1) == '.'
                ? null
                : record(index, terms.charAt((int) index - 1) - '0');
        return new LogCopy.Source(terms, from -> records.read(from, 1), committed);
    }

    private static byte[] record(long index, long term) {
        return EntryCodec.proposal(new EntryId(index, term), new byte[1]).data();
    }

    /** Null if the copy is not complete. */
    private String copy(EntryId base, EntryId last, EntryId applied, LogCopy.Source... sources) throws Exception {
        if (!new LogCopy(List.of(sources), last, applied).write(new NewRaftDirectory(folder), base)) {
            return null;
        }
        try (SegmentedLog log = SegmentedLog.forReading(folder.resolve("log"))) {
            StringBuilder terms = new StringBuilder(".".repeat((int) log.firstIndex() - 1));
            for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
                terms.append(EntryCodec.decode(log.read(index)).id().term());
            }
            return terms.toString();
        }
    }

    @Test
    void when_twoLogsHaveHolesInDifferentPlaces_then_theyMakeAWholeOne() throws Exception {
        assertEquals(
                "11222333", copy(NONE, new EntryId(8, 3), NONE, log("11.22333", 0), log("112223.3", 0), log("1", 0)));
    }

    @Test
    void when_noLogHasAnEntry_then_thereIsNoCopy() throws Exception {
        assertNull(copy(NONE, new EntryId(5, 2), NONE, log("11.22", 0), log("11.22", 0)));
    }

    @Test
    void when_onlyAReplacedEntryFitsTheHole_then_itIsNotTaken() throws Exception {
        assertNull(copy(NONE, new EntryId(5, 3), NONE, log("11.33", 0), log("1122", 0)));
        assertNull(copy(NONE, new EntryId(5, 3), NONE, log("11.33", 0), log("11222", 0)));
    }

    @Test
    void when_aLogBeginsAfterTheSnapshot_then_itMustKnowThatAsCommitted() throws Exception {
        assertEquals("...23", copy(new EntryId(3, 2), new EntryId(5, 3), NONE, log("...23", 3)));
        assertNull(copy(new EntryId(3, 2), new EntryId(5, 3), NONE, log("...23", 2)));
        assertNull(copy(new EntryId(3, 2), new EntryId(5, 1), NONE, log("11111", 2)));
    }

    @Test
    void when_theSnapshotReachesTheLastEntry_then_theLogIsEmpty() throws Exception {
        assertEquals("......", copy(new EntryId(6, 3), new EntryId(5, 3), NONE));
    }

    @Test
    void when_theOthersHaveAnotherEntryThanThisNodeHasApplied_then_thereIsNoCopy() throws Exception {
        assertNull(copy(NONE, new EntryId(4, 3), new EntryId(3, 2), log("1133", 4)));
    }
}
