package io.trivet.server;

import static io.trivet.server.RawGrpc.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.CompactionRequest;
import io.trivet.etcd.CompactionResponse;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.DeleteRangeResponse;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd does not compact by itself, so its clients resume their watches at revisions of any age. */
class EtcdQuietWatchTest {
    private static final String COMPACT = "/etcdserverpb.KV/Compact";
    private static final String[] SHORT_PAST = {
        "retention.revisions=4", "retention.min_age=0ms", "retention.interval=10ms"
    };

    @AutoClose
    private static TestNode node;

    @AutoClose
    private RawGrpc client = new RawGrpc(node.port());

    EtcdQuietWatchTest() throws IOException {}

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder, SHORT_PAST);
    }

    private static WatchCreateRequest.Builder prefix(String prefix, long first) {
        return WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix + "/"))
                .setRangeEnd(ByteString.copyFromUtf8(prefix + "0"))
                .setStartRevision(first);
    }

    private int watch(WatchCreateRequest.Builder watch) throws IOException {
        return create(client.begin(RawGrpc.WATCH), watch);
    }

    private int create(int stream, WatchCreateRequest.Builder watch) throws IOException {
        client.send(stream, WatchRequest.newBuilder().setCreateRequest(watch).build());
        WatchResponse created = next(stream);
        assertTrue(created.getCreated() && !created.getCanceled(), created::toString);
        return stream;
    }

    private WatchResponse next(int stream) throws IOException {
        return client.next(stream).as(WatchResponse.parser());
    }

    private long put(String key) throws IOException {
        return client.put(putOf(key, "v"));
    }

    private void delete(String key) throws IOException {
        DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
        client.call(RawGrpc.DELETE, delete.build(), DeleteRangeResponse.parser());
    }

    /** Writes and deletes other keys, until retention has compacted all that was written before. */
    private void writeElsewhere() throws Exception {
        RangeRequest before = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("busy"))
                .setRevision(put("busy"))
                .build();
        Poll.until(() -> {
            for (String key : List.of("a", "z")) {
                put(key);
                delete(key);
            }
            return client.next(client.request(RawGrpc.RANGE, before)).message() == null;
        });
    }

    private void assertEvents(int stream, Long... revisions) throws IOException {
        List<Long> received = new ArrayList<>();
        while (received.size() < revisions.length) {
            WatchResponse next = next(stream);
            assertTrue(next.getEventsCount() > 0, next::toString);
            next.getEventsList().forEach(event -> received.add(event.getKv().getModRevision()));
        }
        assertEquals(List.of(revisions), received);
    }

    private void assertCompacted(WatchCreateRequest.Builder watch) throws IOException {
        WatchResponse end = next(watch(watch));
        assertTrue(end.getCanceled() && end.getCompactRevision() > watch.getStartRevision(), end::toString);
    }

    @Test
    void when_onlyOtherKeysHaveChanged_then_aWatchResumesAtACompactedRevision() throws Exception {
        long last = put("quiet/1");
        writeElsewhere();
        int afterIt = watch(prefix("quiet", last + 1));
        int atIt = watch(prefix("quiet", last)); // as Go's client does if it has received no event
        long next = put("quiet/2");

        assertEvents(afterIt, next);
        assertEvents(atIt, last, next);
        assertEquals(410, node.status("GET", "/v1/watch?prefix=quiet/&from=" + (last + 1), null));
    }

    @Test
    void when_itsKeysHaveChangedWhileItWasAway_then_itReceivesThat() throws Exception {
        long last = put("away/1");
        writeElsewhere();
        long meanwhile = put("away/1");

        assertEvents(watch(prefix("away", last + 1)), meanwhile);
    }

    @Test
    void when_aChangeOfItsKeysIsCompacted_then_itEnds() throws Exception {
        long first = put("busy") + 1;
        put("written/1");
        put("written/1");
        put("deleted/1");
        delete("deleted/1");
        writeElsewhere();

        assertCompacted(prefix("written", first));
        assertCompacted(prefix("deleted", first));
    }

    @Test
    void when_aClientHasCompacted_then_evenAQuietWatchEnds() throws Exception {
        long first = put("busy");
        long compacted = put("busy");
        writeElsewhere();
        CompactionRequest compact =
                CompactionRequest.newBuilder().setRevision(compacted).build();
        client.call(COMPACT, compact, CompactionResponse.parser());

        assertCompacted(prefix("never", first));
        int stream = watch(prefix("never", compacted));
        assertEvents(stream, put("never/1"));
        assertEquals(
                "11 etcdserver: mvcc: required revision has been compacted",
                client.next(client.request(COMPACT, compact)).end());
    }

    /** The other watch shows when progress is due: those of one stream are looked at together, in the order of their IDs. */
    @Test
    @Tag("gate")
    void when_aWatchHasNotAskedForProgress_then_itReceivesNone() throws Exception {
        int stream = watch(prefix("unasked", 0));
        create(stream, prefix("asked", 0).setProgressNotify(true));
        writeElsewhere();
        long written = put("busy");

        WatchResponse progress;
        do {
            progress = next(stream);
            assertEquals(1, progress.getWatchId(), progress::toString);
            assertFalse(progress.getCanceled());
        } while (progress.getHeader().getRevision() < written);
        assertEvents(stream, put("unasked/1"));
    }

    @Test
    @Tag("gate")
    void when_allNodesHaveRestarted_then_aQuietWatchResumesOnEach(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = new TestCluster(folder, null, SHORT_PAST)) {
            connect(cluster, 0);
            long last = put("quiet/1");
            long gone = put("gone/1");
            delete("gone/1");
            writeElsewhere();
            cluster.restartAll();

            for (int member = 0; member < 3; member++) {
                connect(cluster, member);
                writeElsewhere();
                assertCompacted(prefix("gone", gone));
                int stream = watch(prefix("quiet", last + 1));
                last = put("quiet/1");
                assertEvents(stream, last);
            }
        }
    }

    private void connect(TestCluster cluster, int member) throws IOException {
        client.close();
        client = new RawGrpc(cluster.port(member));
    }
}
