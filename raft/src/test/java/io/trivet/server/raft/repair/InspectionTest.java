package io.trivet.server.raft.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.Corruption.Kind;
import io.trivet.server.directory.CorruptionNote;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InspectionTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # files                             | snapshot | first | last | term | applied | reached | found
            a new node                          | 0        | 1     | 0    |      | 0       | 0       |
            an intact member                    | 5        | 3     | 9    | 2    | 9       | 9       |
            a snapshot before it is in the log  | 20       | 3     | 9    | 2    | 20      | 0       |
            a lost snapshot                     | 0        | 3     | 9    | 2    | 9       | 0       | SNAPSHOT
            a lost vote                         | 0        | 1     | 9    |      | 9       | 0       | VOTE
            a log without an applied entry      | 5        | 3     | 8    | 2    | 9       | 0       | FORGOTTEN
            corruption that passes for a crash  | 5        | 3     | 8    | 2    | 7       | 9       | FORGOTTEN
            """)
    void when_filesContradictEachOther_then_thatIsDamage(
            String files, long snapshot, long first, long last, Long term, long applied, long reached, Kind found) {
        Inspection inspection = new Inspection(
                List.of(),
                new CorruptionNote.Content(List.of(), reached),
                snapshot,
                new Inspection.Log(first, last),
                term,
                applied);
        assertEquals(
                Stream.ofNullable(found).toList(),
                inspection.found().stream().map(Corruption::kind).toList(),
                files);
        assertEquals(
                found == Kind.VOTE ? Position.UNKNOWN : new Position(term == null ? 0 : term, Math.max(last, snapshot)),
                inspection.position());
    }
}
