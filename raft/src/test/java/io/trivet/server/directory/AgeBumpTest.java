package io.trivet.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgeBumpTest {
    private static final Instant SAVED = Instant.parse("2027-01-01T00:00:00Z");

    private static AgeBump member(String age, long used) {
        return new AgeBump(7, SAVED, used, SAVED.plus(Duration.parse(age)));
    }

    private static OptionalLong first(String ages) {
        return AgeBump.firstRevision(
                Stream.of(ages.split(" ")).map(age -> member(age, 0)).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "PT0S,                  1000000007",
        "PT0.001S,              1000001007",
        "PT1H,                  4600000007",
        "-PT1M,                  940000007",
        "PT1H PT1H P365D,       4600000007",
        "PT1H PT1H PT1M,        4600000007",
        "-P1D -P1D PT1H,        4600000007",
        "P99999D P99999D PT1H,  4600000007",
        "P50000D,         4320001000000007"
    })
    void when_someClockGivesAnAge_then_theMedianDecides(String ages, long revision) {
        assertEquals(OptionalLong.of(revision), first(ages));
    }

    @ParameterizedTest
    @CsvSource({"-PT17M", "-P20000D", "P53000D", "-P1D P99999D"})
    void when_noClockGivesAnAge_then_noRevisionIsChosen(String ages) {
        assertEquals(OptionalLong.empty(), first(ages));
    }

    @Test
    void when_oneMemberHasSeenAHigherRevision_then_theClusterStartsAboveIt_whateverItsClock() {
        assertEquals(
                OptionalLong.of(9_001_000_000L),
                AgeBump.firstRevision(List.of(member("PT1S", 0), member("-P1D", 9_000_000_000L), member("PT1S", 8))));
    }

    @Test
    void when_itIsInAnIdentity_then_itsFormatStays() throws IOException {
        String json = """
                {"format":3,"node_id":"n","cluster_id":"c","instance":"i","origin":"o","state":"new",\
                "formation":{"id":"f","members":[],"first_revision":11},\
                "bump":{"revision":7,"data_millis":1798761600000,"used":9,"clock_millis":1798761601000}}""";
        NodeIdentity identity = new NodeIdentity("n", "c", "i", "o", NodeIdentity.State.NEW, null, Fence.NONE, null)
                .with(member("PT1S", 9))
                .forming(new Incarnation("f", List.of(), null, 11));

        assertEquals(json, new String(identity.encode(), StandardCharsets.UTF_8).replaceAll("\\s", ""));
        assertEquals(identity, NodeIdentity.decode(json.getBytes(StandardCharsets.UTF_8)));
    }

    /** Earlier releases start a restored directory only if its origin ends with the digest of the members. */
    @Test
    void when_aDirectoryHasOne_then_onlyThisReleaseAcceptsItsOrigin() {
        List<Member> members = List.of(new Member("n", Address.parse("n:1"), Address.parse("n:2")));
        String origin = Origin.restoredByAge("digest", false, members);

        assertTrue(Origin.fits(origin, members));
        assertFalse(Origin.fits(origin, List.of()));
        assertFalse(origin.matches(".*@[0-9a-f]{16}"), origin);
    }
}
