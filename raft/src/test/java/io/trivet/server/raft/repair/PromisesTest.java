package io.trivet.server.raft.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.server.folder.Damage;
import io.trivet.server.folder.DamageNote;
import io.trivet.server.raft.node.EntryId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The node's log ends at index 10. */
class PromisesTest {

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
            long applied, long snapshot, long noted, Damage.Kind kind, boolean isKnown) {
        Inspection files = new Inspection(
                List.of(),
                new DamageNote.Content(List.of(new Damage(kind, "", Instant.EPOCH)), noted),
                snapshot,
                new Inspection.Log(1, 20),
                5L,
                0);

        assertEquals(
                isKnown ? END : null,
                Promises.of(files, null, END, new EntryId(applied, 5)).last());
        assertNull(Promises.of(files, null, null, EntryId.NONE).last());
    }
}
