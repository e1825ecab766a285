package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate:upgrades")
class ReleaseTest {
    private final List<Release> all = List.of(Release.values());

    @Test
    void when_theLevelIsTheSame_then_thePreviousReleaseIsUpgraded_andEachOlderOneInTurn() {
        int older = all.size() - 2;
        for (int turn = 0; turn < older; turn++) {
            List<Release> expected = List.of(all.get(turn), all.get(older));
            assertEquals(expected, Release.toUpgradeFrom(Release.last().level(), turn));
            assertEquals(expected, Release.toUpgradeFrom(Release.last().level(), turn + older));
        }
    }

    @Test
    void when_theLevelIsNew_then_allReleasesAreUpgraded() {
        List<Release> upgraded =
                new ArrayList<>(Release.toUpgradeFrom(Release.last().level() + 1, 0));
        upgraded.add(Release.last());
        assertEquals(all, upgraded);
    }
}
