package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.Event;
import io.trivet.etcd.Event.EventType;
import io.trivet.etcd.LeaseGrantRequest;
import io.trivet.etcd.LeaseGrantResponse;
import io.trivet.etcd.LeaseRevokeRequest;
import io.trivet.etcd.LeaseRevokeResponse;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.WatchCancelRequest;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchProgressRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches of etcd's API, as its clients rely on them. */
class EtcdWatchTest {
    private static final int MIB = 1 << 20;

    @AutoClose
    private static TestNode node;

    /** One stream for the watches, and a connection for what they hear of. */
    @AutoClose
    private RawGrpc watching;

    @AutoClose
    private RawGrpc writing;

    private int stream;

    /** The rest of the last message's events. */
    private final Queue<Event> unread = new ArrayDeque<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder);
    }

    @BeforeEach
    void connect() throws IOException {
        watching = new RawGrpc(node.port());
        writing = new RawGrpc(node.port());
        stream = watching.begin(RawGrpc.WATCH);
    }

    @Test
    @Tag("release:etcd")
    void when_progressIsAskedFor_then_allUpToItWasToldBefore() throws Exception {
        create(prefix("progress/"));
        create(prefix("progress/1"));
        AtomicBoolean isDone = new AtomicBoolean();
        Thread writer = new Thread(() -> {
            for (int i = 0; i < 3_000; i++) {
                put(writing, "progress/" + i, "x", 0);
            }
            isDone.set(true);
        });
        writer.start();
        long progress = 0;
        long told = 0;
        int answers = 0;
        while (!isDone.get() || progress < told || answers <= 10) {
            watching.send(stream, progressRequest());
            WatchResponse next = next();
            if (next.getEventsCount() == 0) {
                assertEquals(-1, next.getWatchId());
                progress = next.getHeader().getRevision();
                assertTrue(progress >= told, progress + " after an event of " + told);
                answers++;
            }
            for (Event event : next.getEventsList()) {
                told = Math.max(told, event.getKv().getModRevision());
                assertTrue(event.getKv().getModRevision() > progress, "an event from before the progress " + progress);
            }
        }
        writer.join();
    }

    @Test
    @Tag("gate")
    void when_aWatchIsQuiet_then_itsClientHearsHowFarItIs() throws Exception {
        long created =
                create(prefix("quiet/").setProgressNotify(true)).getHeader().getRevision();
        long other = put(writing, "other", "x", 0);
        WatchResponse progress = next();
        while (progress.getHeader().getRevision() < other) { // it was told before that put
            progress = next();
        }
        assertEquals(0, progress.getEventsCount());
        assertEquals(0, progress.getWatchId());
        assertEquals(other, progress.getHeader().getRevision());
        assertTrue(other > created);
    }

    @Test
    void when_manyRecordsEndAtOneRevision_then_theyComeTogether_inPartsOnlyIfAskedFor() throws Exception {
        long lease = grant(60);
        String value = "x".repeat(MIB);
        for (int i = 0; i < 5; i++) {
            put(writing, "large/" + i, value, lease);
        }
        create(prefix("large/").setPrevKv(true));
        create(prefix("large/").setPrevKv(true).setFragment(true));
        create(prefix("large/"));
        long revoked = revoke(lease);
        List<WatchResponse> whole = new ArrayList<>();
        List<WatchResponse> parts = new ArrayList<>();
        int small = 0;
        while (count(whole) < 5 || count(parts) < 5 || small < 5) {
            WatchResponse next = next();
            boolean isWithin = !parts.isEmpty() && parts.get(parts.size() - 1).getFragment();
            assertTrue(!isWithin || next.getWatchId() == 1, "a message of another watch between parts");
            assertEquals(revoked, next.getHeader().getRevision());
            switch ((int) next.getWatchId()) {
                case 0 -> whole.add(next);
                case 1 -> parts.add(next);
                default -> small += next.getEventsCount();
            }
        }
        assertEquals(1, whole.size());
        assertFalse(whole.get(0).getFragment());
        assertTrue(parts.size() > 1);
        assertFalse(parts.get(parts.size() - 1).getFragment());
        for (Event event : whole.get(0).getEventsList()) {
            assertEquals(EventType.DELETE, event.getType());
            assertEquals(revoked, event.getKv().getModRevision());
            assertEquals(MIB, event.getPrevKv().getValue().size());
            assertEquals(lease, event.getPrevKv().getLease());
        }
    }

    private static int count(List<WatchResponse> messages) {
        return messages.stream().mapToInt(WatchResponse::getEventsCount).sum();
    }

    @Test
    void when_aRecordExpires_then_theEventHasWhatItWas() throws Exception {
        long lease = grant(60);
        create(key("expiring").setPrevKv(true));
        long created = put(writing, "expiring", "1", lease);
        HttpResponse<String> last = node.send("PUT", "/v1/kv/expiring", "2", "Kv-Ttl", "1ms");
        long changed = Long.parseLong(last.headers().firstValue("Kv-Revision").orElseThrow());
        Event create = nextEvent();
        assertFalse(create.hasPrevKv());
        assertEquals(lease, create.getKv().getLease());
        Event change = nextEvent();
        assertEquals("1", change.getPrevKv().getValue().toStringUtf8());
        assertEquals(created, change.getKv().getCreateRevision());
        Event expiry = nextEvent();
        assertEquals(EventType.DELETE, expiry.getType());
        assertEquals("2", expiry.getPrevKv().getValue().toStringUtf8());
        assertEquals(changed, expiry.getPrevKv().getModRevision());
        assertTrue(expiry.getKv().getModRevision() > changed);
    }

    @Test
    void when_clientsAreBehind_then_messagesAreOfAboutOneMib_andEachRevisionIsWhole() throws Exception {
        String value = "x".repeat(MIB / 5);
        long first = put(writing, "behind/0", value, 0);
        for (int i = 1; i < 40; i++) {
            put(writing, "behind/" + i, value, 0);
        }
        create(prefix("behind/").setStartRevision(first));
        long told = first - 1;
        int messages = 0;
        while (told < first + 39) {
            WatchResponse next = next();
            assertTrue(next.getSerializedSize() < MIB + MIB / 10, next.getSerializedSize() + " bytes");
            for (Event event : next.getEventsList()) {
                assertEquals(++told, event.getKv().getModRevision());
            }
            assertEquals(told, next.getHeader().getRevision());
            messages++;
        }
        assertTrue(messages <= 16, messages + " messages");
    }

    /** As from etcd: BookKeeper takes each message for one change of its set of keys. */
    @Test
    void when_aClientKeepsUp_then_eachRevisionIsAMessage() throws Exception {
        create(prefix("quick/"));
        int writes = 200;
        for (int i = 0; i < writes; i++) { // on one connection, without waiting, so that many are in one log entry
            int put = writing.request(
                    RawGrpc.PUT,
                    PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("quick/" + i))
                            .build());
        }
        long last = 0;
        for (int i = 0; i < writes; i++) {
            WatchResponse next = next();
            assertEquals(1, next.getEventsCount(), next::toString);
            assertTrue(next.getHeader().getRevision() > last, next::toString);
            last = next.getHeader().getRevision();
        }
    }

    @Test
    void when_theClientHasRoomForAPartOfAnEvent_then_theRestFollowsOnceThereIsMore() throws Exception {
        create(key("window"));
        watching.leaveUnread(stream);
        put(writing, "window", "x".repeat(RawHttp2.INITIAL_WINDOW - 1_000), 0);
        assertEquals(1, next().getEventsCount());
        put(writing, "window", "x".repeat(2_000), 0);
        put(watching, "other", "x", 0); // answered behind that part
        watching.http2.openWindow(stream, 10_000);
        assertEquals(2_000, nextEvent().getKv().getValue().size());
    }

    @Test
    void when_aWatchBeginsInTheFuture_then_nothingBelowIsTold_norProgress() throws Exception {
        long now = put(writing, "future", "0", 0);
        create(key("future").setStartRevision(now + 3));
        watching.send(stream, progressRequest());
        for (int i = 1; i <= 3; i++) {
            put(writing, "future", String.valueOf(i), 0);
        }
        WatchResponse next = next();
        assertEquals(1, next.getEventsCount());
        assertEquals(now + 3, next.getEvents(0).getKv().getModRevision());
    }

    @Test
    void when_aClientNamesItsWatches_then_eachNameIsGivenOnce() throws Exception {
        assertEquals(7, create(key("a").setWatchId(7)).getWatchId());
        assertEquals(0, create(key("a")).getWatchId());
        assertEquals(1, create(key("a").setWatchId(1)).getWatchId());
        assertEquals(2, create(key("a")).getWatchId());
        assertRefused("mvcc: duplicate watch ID provided on the WatchStream", key("a").setWatchId(7));
        assertRefused("mvcc: watcher range is empty", key("b").setRangeEnd(ByteString.copyFromUtf8("a")));
        assertRefused("etcdserver: mvcc: required revision has been compacted", key("a").setStartRevision(-1));
        cancel(7);
        WatchResponse cancelled = next();
        assertTrue(cancelled.getCanceled());
        assertEquals(7, cancelled.getWatchId());
        assertEquals(7, create(key("a").setWatchId(7)).getWatchId(), "it is free again");
    }

    private void assertRefused(String reason, WatchCreateRequest.Builder watch) throws IOException {
        WatchResponse refused = create(watch);
        assertEquals(-1, refused.getWatchId());
        assertTrue(refused.getCanceled());
        assertEquals(reason, refused.getCancelReason());
    }

    @Test
    void when_aWatchIsCancelledBeforeItHasBegun_then_itTellsNothing() throws Exception {
        long first = put(writing, "cancelled", "x", 0);
        for (int i = 0; i < 100; i++) {
            watching.send(stream, request(key("cancelled").setWatchId(1).setStartRevision(first)));
            cancel(1);
            assertTrue(next().getCreated());
            WatchResponse next = next();
            while (!next.getCanceled()) { // it has begun by then
                assertEquals(1, next.getEventsCount());
                next = next();
            }
        }
        create(key("cancelled").setStartRevision(first));
        assertEquals(0, next().getWatchId());
    }

    @Test
    void when_thePastIsForgotten_then_theWatchIsCancelled_andTheStreamGoesOn(@TempDir Path other) throws Exception {
        try (TestNode small = new TestNode(
                        other, "retention.revisions=4", "retention.min_age=0ms", "retention.interval=10ms");
                RawGrpc client = new RawGrpc(small.port())) {
            small.awaitReady();
            for (int i = 0; i < 20; i++) {
                put(client, "k", "x", 0);
            }
            int calls = client.begin(RawGrpc.WATCH);
            long[] oldest = new long[1];
            Poll.until(() -> {
                client.send(calls, request(key("k").setStartRevision(2)));
                WatchResponse created = client.next(calls).as(WatchResponse.parser());
                assertTrue(created.getCreated() && !created.getCanceled());
                WatchResponse next = client.next(calls).as(WatchResponse.parser());
                oldest[0] = next.getCompactRevision();
                assertEquals(next.getCanceled(), oldest[0] > 0);
                return next.getCanceled();
            });
            client.send(calls, request(key("k").setStartRevision(oldest[0])));
            assertTrue(client.next(calls).as(WatchResponse.parser()).getCreated());
            WatchResponse next = client.next(calls).as(WatchResponse.parser());
            assertTrue(
                    next.getCompactRevision() > oldest[0]
                            || next.getEvents(0).getKv().getModRevision() == oldest[0],
                    next::toString);
        }
    }

    @Test
    void when_theOnlyNodeHasTooManyWatches_then_theNewOneAloneIsRefused(@TempDir Path other) throws Exception {
        try (TestNode small = new TestNode(other, "limits.max_watches=1");
                RawGrpc client = new RawGrpc(small.port())) {
            small.awaitReady();
            int calls = client.begin(RawGrpc.WATCH);
            client.send(calls, request(key("k")));
            assertFalse(client.next(calls).as(WatchResponse.parser()).getCanceled());
            client.send(calls, request(key("k")));
            WatchResponse refused = client.next(calls).as(WatchResponse.parser());
            assertTrue(refused.getCreated() && refused.getCanceled(), refused::toString);
            assertEquals("etcdserver: too many requests", refused.getCancelReason());
            put(client, "k", "x", 0);
            assertEquals(1, client.next(calls).as(WatchResponse.parser()).getEventsCount());

            int withoutWatches = client.begin(RawGrpc.WATCH);
            client.send(withoutWatches, request(key("k")));
            assertEquals(
                    "14 etcdserver: too many requests",
                    client.next(withoutWatches).end());
        }
    }

    private static WatchCreateRequest.Builder key(String key) {
        return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    private static WatchCreateRequest.Builder prefix(String prefix) {
        String end = prefix.substring(0, prefix.length() - 1) + (char) (prefix.charAt(prefix.length() - 1) + 1);
        return key(prefix).setRangeEnd(ByteString.copyFromUtf8(end));
    }

    private static WatchRequest request(WatchCreateRequest.Builder watch) {
        return WatchRequest.newBuilder().setCreateRequest(watch).build();
    }

    private static WatchRequest progressRequest() {
        return WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build();
    }

    private WatchResponse create(WatchCreateRequest.Builder watch) throws IOException {
        watching.send(stream, request(watch));
        WatchResponse created = next();
        assertTrue(created.getCreated(), created::toString);
        return created;
    }

    private void cancel(long id) throws IOException {
        WatchCancelRequest cancel =
                WatchCancelRequest.newBuilder().setWatchId(id).build();
        watching.send(stream, WatchRequest.newBuilder().setCancelRequest(cancel).build());
    }

    private WatchResponse next() throws IOException {
        return watching.next(stream).as(WatchResponse.parser());
    }

    /** A message has as many events as there were when it was written. */
    private Event nextEvent() throws IOException {
        while (unread.isEmpty()) {
            unread.addAll(next().getEventsList());
        }
        return unread.remove();
    }

    /** Returns the revision. */
    private static long put(RawGrpc client, String key, String value, long lease) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(lease)
                .build();
        try {
            return client.put(put);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private long grant(int seconds) throws IOException {
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
        return writing.call("/etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser())
                .getID();
    }

    private long revoke(long lease) throws IOException {
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
        return writing.call("/etcdserverpb.Lease/LeaseRevoke", revoke, LeaseRevokeResponse.parser())
                .getHeader()
                .getRevision();
    }
}
