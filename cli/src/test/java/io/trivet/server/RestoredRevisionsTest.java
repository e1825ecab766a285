package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.directory.DataDirectory;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.statemachine.checkpoint.RestoredStore;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.storage.StoreOptions;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore without {@code --bump-revision} reuses no revision and no lease ID. */
@Tag("gate")
class RestoredRevisionsTest {
    private static final long FIRST = 5_000_000_000L;

    private TestNode node;
    private Path file;
    private Path data;

    @BeforeEach
    void save(@TempDir Path directory) throws Exception {
        node = TestNode.ready(directory.resolve("node"));
        file = directory.resolve("saved");
        data = node.config().dataDir();
        node.send("PUT", "/v1/kv/k", "saved");
        grantLease();
        trivet("snapshot", "save", file.toString(), "--endpoint=" + node.uri(""))
                .succeeds();
        node.close();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void when_oneFileIsRestoredTwiceOnEmptyDisks_then_tokensAndLeaseIdsRise() throws Exception {
        TestNode.deleteTree(data);
        restore();
        start();
        long oldToken = lock();
        long oldLease = grantLease();
        node.close();

        TestNode.deleteTree(data);
        restore();
        start();

        assertTrue(oldToken > 1_000_000_000, "token " + oldToken);
        assertTrue(lock() > oldToken);
        assertTrue(grantLease() > oldLease);
        assertEquals(404, node.status("DELETE", "/v1/leases/" + Long.toHexString(oldLease), ""));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_theOldNodeIsFarAhead_then_theClusterStartsAboveIt(boolean wasMovedAside) throws Exception {
        restore("--move-aside", "--bump-revision=9000000000000");
        start();
        long oldToken = lock();
        node.close();
        if (wasMovedAside) {
            restore("--move-aside", "--tokens=drop");
        }

        restore("--move-aside");
        start();

        assertTrue(lock() > oldToken);
    }

    @ParameterizedTest
    @ValueSource(strings = {"formed", "raised", "half deleted", "deleted"})
    void when_theFirstStartIsKilled_then_theNextKeepsTheChosenRevision(String step) throws Exception {
        restore("--move-aside");
        Path snapshots = DataFiles.snapshots(data.resolve("raft"));
        form();
        if (!step.equals("formed")) {
            RestoredStore.raise(DataFiles.store(data), FIRST, new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        }
        if (step.equals("half deleted")) {
            TestNode.deleteTree(
                    DataFiles.checkpoint(DataFiles.snapshot(snapshots, DataFiles.newestSnapshot(snapshots))));
        } else if (step.equals("deleted")) {
            TestNode.deleteTree(snapshots);
        }

        start();
        assertEquals(FIRST + 1, lock());
        node.restart();
        node.awaitReady();

        HttpResponse<String> saved = node.send("GET", "/v1/kv/k", "");
        assertEquals("saved", saved.body());
        assertEquals(List.of(Long.toString(FIRST + 1)), saved.headers().allValues("Kv-Revision"));
    }

    @Test
    void when_theStoreIsLostBeforeTheFirstStart_then_noEmptyNodeStarts_andARestoreMendsIt() throws Exception {
        restore("--move-aside");
        TestNode.deleteTree(DataFiles.store(data));

        String refusal = assertThrows(Exception.class, node::start).getMessage();
        assertNotNull(refusal);
        assertTrue(refusal.contains("restore on all members"), refusal);
        node.close();

        restore("--move-aside");
        start();
        assertEquals("saved", node.send("GET", "/v1/kv/k", "").body());
    }

    /** Records the incarnation, as the first step of the start does. */
    private void form() throws Exception {
        try (DataDirectory directory = DataDirectory.open(node.config())) {
            NodeIdentity self = directory.identity();
            Member member = new Member(
                    self.nodeId(),
                    self.instance(),
                    node.config().self().raft().toString(),
                    node.config().self().http().toString());
            directory.update(self.forming(new Incarnation(NodeIdentity.random(), List.of(member), null, FIRST)));
        }
    }

    private void restore(String... options) {
        Stream<String> command = Stream.of("restore", file.toString(), "--config=" + node.configFile());
        trivet(Stream.concat(command, Stream.of(options)).toArray(String[]::new))
                .succeeds();
    }

    private void start() throws Exception {
        node.start();
        node.awaitReady();
    }

    private long lock() throws Exception {
        return Long.parseLong(post("/v1/locks/job", "token"));
    }

    private long grantLease() throws Exception {
        return Long.parseLong(post("/v1/leases", "id"), 16);
    }

    private String post(String path, String field) throws Exception {
        String body = node.send("POST", path, "{\"ttl\":\"1h\"}").body();
        return new ObjectMapper().readTree(body).required(field).asText();
    }
}
