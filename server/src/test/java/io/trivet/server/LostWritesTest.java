package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node has proof that it lacks acknowledged writes, or has no right to those that it lacks. */
class LostWritesTest extends ChangingCluster {
    private static final String LAST = "the last value";

    private void writeLast(String node) throws Exception {
        await(() -> put(node, "k", LAST).status() < 300);
        await(() -> get(node, "/v1/kv/k").text().equals(LAST));
    }

    private void assertStaysDown() throws Exception {
        for (boolean repairs : List.of(false, true, true, false)) {
            settings.clear();
            settings.add("storage.repair=" + repairs);
            String refusal = refusal("a", "a");
            assertTrue(refusal.contains("--data-dir " + folder.resolve("a")), refusal);
            assertFalse(refusal.contains("member replace"), refusal);
        }
    }

    @Test
    void when_theOnlyNodeHasAppliedMoreThanItsLogHas_then_itStaysDown() throws Exception {
        startAll("a");
        writeLast("a");
        crash("a");
        TestNode.cutLogAt(folder.resolve("a"), LAST);
        assertStaysDown();
    }

    /** Each attempt to start Raft would append an entry, until the log is as long as it was. */
    @Test
    void when_onlyItsStoreProvesIt_then_theOnlyNodeStaysDown() throws Exception {
        startAll("a");
        writeLast("a");
        writeLast("a");
        stop("a");
        TestNode.cutLogAt(folder.resolve("a"), LAST);
        Files.delete(folder.resolve("a/raft/meta/applied"));
        assertStaysDown();
    }

    /** With one lost entry, the node's own election would make the log as long as the store again. */
    @Test
    void when_onlyItsStoreProvesOneLostEntry_then_theOnlyNodeStaysDown() throws Exception {
        startAll("a");
        writeLast("a");
        stop("a");
        TestNode.cutLogAt(folder.resolve("a"), LAST);
        Files.delete(folder.resolve("a/raft/meta/applied"));
        assertStaysDown();
    }

    @Test
    @Tag("gate:repair")
    void when_onlyTheScrubHasSeenTheLastEntry_then_theOnlyNodeStaysDown() throws Exception {
        startAll("a");
        writeLast("a");
        TestNode.cutLogAt(folder.resolve("a"), LAST);
        await(() -> Files.exists(folder.resolve("a/raft/damaged")));
        crash("a");
        Files.delete(folder.resolve("a/raft/meta/applied")); // it is not synced
        assertStaysDown();
    }

    @Test
    @Tag("gate")
    void when_oneOfTwoVotersHasLostWrites_then_itServesOnlyAfterItHasThemAgain() throws Exception {
        startAll("a", "b");
        writeLast("a");
        crash("a");
        stop("b");
        TestNode.cutLogAt(folder.resolve("a"), LAST);

        settings.add("storage.repair=false");
        assertTrue(refusal("a", "a", "b").contains("storage.repair is off"));
        settings.clear();
        start("a", "a", "b");
        await(() -> readyz("a").text().contains("waits for the other voters"));
        start("b", "a", "b");
        awaitReady("a");
        assertEquals(LAST, decided(() -> get("a", "/v1/kv/k")).text());
    }

    @Test
    @Tag("gate")
    void when_aDamagedMemberWasRemoved_then_itExitsWithoutACopy() throws Exception {
        startAll("a", "b", "c");
        writeLast("c");
        stop("c");
        assertRemoved("a", "c");
        corruptLog("c");

        start("c", "a", "b", "c");
        assertTrue(removed("c").contains("was removed"));
        try (Stream<Path> files = Files.list(folder.resolve("c"))) {
            assertEquals(
                    List.of(),
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> name.startsWith("aside") || name.startsWith("repair"))
                            .toList());
        }
    }
}
