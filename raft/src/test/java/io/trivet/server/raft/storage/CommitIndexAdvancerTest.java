package io.trivet.server.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.raft.peer.ReadIndex;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CommitIndexAdvancerTest {
    private final CommitIndexAdvancer commit = new CommitIndexAdvancer();
    private final List<Long> raised = new ArrayList<>();

    @BeforeEach
    void start() {
        commit.started(raised::add);
    }

    @Test
    void when_entryIsThere_then_itIsCommittedAtOnce() {
        commit.synced(5, 7, 2);
        commit.committed(new ReadIndex(6, 2));
        assertEquals(List.of(6L), raised);
    }

    @Test
    void when_entryComesLater_then_itIsCommittedOnceItIsOnDisk() {
        commit.committed(new ReadIndex(6, 2));
        commit.synced(5, 5, 2);
        assertEquals(List.of(), raised);
        commit.synced(6, 6, 2);
        assertEquals(List.of(6L), raised);
    }

    @Test
    void when_theNextRoundHasALaterIndex_then_theEarlierRoundDoesNotWaitForIt() {
        commit.committed(new ReadIndex(6, 2));
        commit.committed(new ReadIndex(8, 2));
        commit.synced(5, 6, 2);
        assertEquals(List.of(6L), raised);
    }

    @Test
    void when_anEarlierRoundGetsItsIndexLast_then_theLaterIndexIsStillCommitted() {
        commit.committed(new ReadIndex(8, 2));
        commit.committed(new ReadIndex(6, 2));
        commit.synced(5, 9, 2);
        assertEquals(List.of(8L), raised);
    }

    /** The rest of an older leader's log, which the leader that told has not. */
    @Test
    void when_entryIsOfAnotherTerm_then_itIsNotCommitted() {
        commit.synced(5, 6, 2);
        commit.committed(new ReadIndex(5, 3));
        commit.committed(new ReadIndex(5, 1));
        assertEquals(List.of(), raised);
        commit.truncated();
        commit.synced(5, 5, 3);
        assertEquals(List.of(5L), raised);
    }

    @Test
    void when_entryIsBeforeThoseOfTheNewestTerm_then_itIsNotTakenForOne() {
        commit.synced(5, 5, 2);
        commit.synced(6, 7, 3);
        commit.committed(new ReadIndex(5, 3));
        assertEquals(List.of(), raised);
        commit.committed(new ReadIndex(6, 3));
        assertEquals(List.of(6L), raised);
    }

    @Test
    void when_endOfTheLogIsGone_then_itIsNotCommitted() {
        commit.synced(5, 6, 2);
        commit.truncated();
        commit.committed(new ReadIndex(6, 2));
        assertEquals(List.of(), raised);
        commit.synced(6, 6, 2);
        assertEquals(List.of(6L), raised);
    }
}
