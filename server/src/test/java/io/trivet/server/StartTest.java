package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.RawHttp2;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that start together. */
class StartTest {
    @Test
    @Tag("gate")
    void when_noMemberRuns_then_theyElectALeaderAsSoonAsTheyStart(@TempDir Path folder) throws Exception {
        long began = System.nanoTime();
        try (TestCluster cluster = new TestCluster(folder, null, "raft.election_timeout=60s")) {
            assertEquals(201, cluster.ask(0, "PUT", "/v1/kv/a", "1").status());
            cluster.restartAll();
            assertEquals("1", cluster.ask(1, "GET", "/v1/kv/a", "").text());
        }
        assertTrue(
                System.nanoTime() - began < Duration.ofSeconds(60).toNanos(), "it has waited for the election timeout");
    }

    /** Clients of gRPC take a node that has sent its settings for one that serves, and do not repeat writes that it refuses. */
    @Test
    @Tag("gate")
    void when_aNodeStartsWithoutTheOthers_then_itSpeaksHttp2OnlyToThoseWhoDoNotWait(@TempDir Path folder)
            throws Exception {
        try (TestCluster cluster = new TestCluster(folder, null, "http.io_threads=1")) {
            for (int i = 0; i < TestCluster.MEMBERS; i++) {
                cluster.stop(i);
            }
            cluster.start(0);
            try (RawHttp2 waiting = new RawHttp2(TestTls.connect(cluster.port(0)));
                    RawHttp2 eager = new RawHttp2(TestTls.connect(cluster.port(0)))) {
                waiting.ping();
                eager.get("/livez");
                assertTrue(eager.await(RawHttp2.HEADERS, 1).isOk());
                assertFalse(waiting.hasMore());
                cluster.start(1);
                assertEquals(RawHttp2.SETTINGS, waiting.next().type());
                waiting.get("/get?key=k");
                waiting.await(RawHttp2.HEADERS, 1);
            }
        }
    }
}
