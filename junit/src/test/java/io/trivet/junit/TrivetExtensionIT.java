package io.trivet.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.TrivetClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

class TrivetExtensionIT {
    @RegisterExtension
    static final TrivetExtension SHARED = TrivetExtension.nodes(3);

    /** Before any callback of JUnit. */
    private static final TrivetClient CLIENT =
            TrivetClient.builder(SHARED.endpoints()).build();

    @AfterAll
    static void requireThatNestedClassesLeftItOpen() {
        try (CLIENT) {
            assertTrue(CLIENT.put("last", "write") > 0);
        }
    }

    @RepeatedTest(2)
    void when_eachTestStopsTheLeader_then_theNextHasAllNodesAndTheData(RepetitionInfo run) {
        assertEquals(2, SHARED.followers().size());
        TrivetNode leader = SHARED.leader();
        leader.stop();

        assertFalse(leader.isRunning());
        assertNotEquals(leader, SHARED.leader());
        CLIENT.put("key", "value");
        assertEquals(run.getCurrentRepetition(), CLIENT.get("key").orElseThrow().version());
    }

    @Nested
    class InAnInstanceField {
        private static final List<Path> USED = new ArrayList<>();

        @RegisterExtension
        final TrivetExtension own = TrivetExtension.nodes(1);

        @RepeatedTest(2)
        void when_aTestBegins_then_theLastOnesClusterIsGone() {
            USED.add(own.leader().dataDirectory());
            assertEquals(1, USED.stream().filter(Files::exists).count());
        }
    }
}
