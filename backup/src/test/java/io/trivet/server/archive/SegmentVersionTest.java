package io.trivet.server.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Iterables;
import io.trivet.server.upgrade.Formats;
import org.junit.jupiter.api.Test;

class SegmentVersionTest {
    @Test
    void when_theVersionChanges_then_theTableOfFormatsHasIt() {
        assertEquals(ArchiveSegment.VERSION, Iterables.getLast(Formats.ALL).archive());
    }
}
