package io.trivet.server.raft.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.CorruptionNote;
import io.trivet.server.raft.node.EntryId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The node's log ends at index 10. */
class HardStateTest {

    private static final EntryId END = new EntryId(10, 5);

    @ParameterizedTest
    @CsvSource({
        "10, 10, 10, LOG, true",
        "11, 0, 0, LOG, false",
        "0, 11, 0, LOG, false",
        "0, 0, 11, LOG, false",
        "0, 0, 0, FORGOTTEN, false"
    })
    void when_somethingShowsThatTheLogWasLonger_then_itsEndIsNotKnown(
            long applied, long snapshot, long noted, Corruption.Kind kind, boolean isKnown) {
        Inspection files = new Inspection(
                List.of(),
                new CorruptionNote.Content(List.of(new Corruption(kind, "", Instant.EPOCH)), noted),
                snapshot,
                new Inspection.Log(1, 20),
                5L,
                0);

        assertEquals(
                isKnown ? END : null,
                HardState.of(files, null, END, new EntryId(applied, 5)).last());
        assertNull(HardState.of(files, null, null, EntryId.NONE).last());
    }
}
