package io.trivet.server.raft.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class AcknowledgedPositionTest {

    @Test
    void when_twoMarksAreJoined_then_theLaterTermDecidesTheIndex() {
        AcknowledgedPosition mark = new AcknowledgedPosition(5, 10, 3);
        assertEquals(new AcknowledgedPosition(6, 2, 3), mark.merge(new AcknowledgedPosition(6, 2, 1)));
        assertEquals(new AcknowledgedPosition(5, 11, 3), mark.merge(new AcknowledgedPosition(5, 11, 0)));
        assertEquals(new AcknowledgedPosition(5, 10, 4), mark.merge(new AcknowledgedPosition(5, 9, 4)));
        assertEquals(mark, mark.merge(new AcknowledgedPosition(4, 20, 0)));
    }

    @Test
    void when_aNodeIsExactlyAtItsMark_then_itHasLostNothing() {
        Position node = new Position(5, 10);
        assertFalse(new AcknowledgedPosition(5, 10, 10).exceeds(node));
        assertFalse(new AcknowledgedPosition(4, 11, 0).exceeds(node), "a later leader may cut the log");

        assertTrue(new AcknowledgedPosition(6, 0, 0).exceeds(node));
        assertTrue(new AcknowledgedPosition(5, 11, 0).exceeds(node));
        assertTrue(new AcknowledgedPosition(0, 0, 11).exceeds(node));
    }
}
