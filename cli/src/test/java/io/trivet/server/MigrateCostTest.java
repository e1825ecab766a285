package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.etcd.LeaseTimeToLiveResponse;
import io.trivet.etcd.MigrationRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.StatusResponse;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet migrate} sends no request for which etcd would load an unbounded number of values. */
@Tag("release:etcd")
class MigrateCostTest {
    private final List<WatchCreateRequest> watches = new CopyOnWriteArrayList<>();
    private Move move;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        move = new Move(folder);
        move.toEtcd.onRequest("Watch", WatchRequest.getDefaultInstance(), request -> {
            watches.add(request.getCreateRequest());
            return request;
        });
    }

    @AfterEach
    void stop() {
        move.close();
    }

    private void putMany(int keys) {
        for (int i = 0; i < keys; i++) {
            move.put("many/" + i, "v");
        }
    }

    @Test
    void when_valuesHaveBeenSmall_then_aRangeStillAsksForFew() throws Exception {
        putMany(150);
        LongAccumulator most = new LongAccumulator(Math::max, 0);
        move.toEtcd.onRequest("Range", RangeRequest.getDefaultInstance(), request -> {
            if (!request.getCountOnly() && !request.getRangeEnd().isEmpty()) {
                most.accumulate(request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit());
            }
            return request;
        });
        move.follow();
        assertEquals(32, most.get());
    }

    /** Clients are down meanwhile, and each request takes a round trip. */
    @Test
    void when_recordsAreCompared_then_aRequestAsksForAsManyAsAreKnownToBeSmall() throws Exception {
        putMany(150);
        for (int i = 0; i < 20; i++) {
            move.put("n" + i, "x".repeat(1 << 20));
        }
        move.follow().stop();
        List<Integer> keys = new CopyOnWriteArrayList<>();
        move.toEtcd.onResponse("Range", RangeResponse.getDefaultInstance(), page -> {
            if (page.getKvsCount() > 0) {
                keys.add(page.getKvsCount());
            }
            return page;
        });
        move.finishEqual();
        assertEquals(155 + 8, keys.get(0), keys::toString);
    }

    private void seemLarge() {
        move.toEtcd.onResponse(
                "Status",
                StatusResponse.getDefaultInstance(),
                status -> status.toBuilder()
                        .setDbSize(1 << 30)
                        .setDbSizeInUse(1 << 30)
                        .build());
    }

    @Test
    void when_aLargeEtcdIsFarAhead_then_noWatchCatchesUp() throws Exception {
        seemLarge();
        move.follow().stop();
        putMany(100);
        watches.clear();
        String output = move.finishEqual();
        assertTrue(watches.stream().allMatch(watch -> watch.getStartRevision() > 100), watches::toString);
        assertTrue(output.contains("not copied: etcd's history up to revision 106"), output);
    }

    @Test
    void when_manyLeasesExpireDuringTheComparison_then_nothingIsCopiedAgain() throws Exception {
        seemLarge();
        int leases = 40;
        for (int id = 1; id <= leases; id++) {
            Move.call(move.etcd, "lease/grant", "{'ID':" + id + ",'TTL':600}");
            Move.call(move.etcd, "kv/put", "{'key':'" + (1000 + id) + "','lease':" + id + "}");
        }
        move.follow().stop();
        // Each lease is due, so its revocation passes for an expiry. A new term excuses any later deadline.
        AtomicInteger term = new AtomicInteger();
        move.toEtcd.onResponse("LeaseTimeToLive", LeaseTimeToLiveResponse.getDefaultInstance(), lease -> {
            LeaseTimeToLiveResponse.Builder due = lease.toBuilder().setTTL(0);
            due.getHeaderBuilder().setRaftTerm(term.incrementAndGet());
            return due.build();
        });
        AtomicBoolean haveExpired = new AtomicBoolean();
        move.toNode.onRequest("Step", MigrationRequest.getDefaultInstance(), step -> {
            if (!haveExpired.getAndSet(true)) {
                for (int id = 1; id <= leases; id++) {
                    Move.call(move.etcd, "lease/revoke", "{'ID':" + id + "}");
                }
            }
            return step;
        });
        String output = move.finishEqual();
        assertFalse(output.contains("copying what differs"), output);
    }

    @Test
    void when_aSmallEtcdIsFarAhead_then_itsHistoryIsFollowed() throws Exception {
        move.follow().stop();
        putMany(100);
        assertFalse(move.finishEqual().contains("copying what differs"));
    }

    @Test
    void when_aClientDeletes_then_etcdIsNotAskedForTheDeletedValues() throws Exception {
        move.toNode.onRequest("Step", MigrationRequest.getDefaultInstance(), step -> {
            move.etcd.send("DELETE", "/v1/kv?prefix=k", null);
            return step;
        });
        move.finish().exits(9, "programs still write to etcd");
        assertTrue(watches.stream().noneMatch(WatchCreateRequest::getPrevKv), watches::toString);
    }

    /** What a client leaves unread, etcd loads all at once later. */
    @Test
    void when_theClusterStallsWhileEtcdWritesMuch_then_theWatchIsGivenUp() throws Exception {
        Move.Run following = move.follow();
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        move.toNode.onRequest("Step", MigrationRequest.getDefaultInstance(), step -> {
            written.join();
            return step;
        });
        try {
            for (int i = 0; i < 90; i++) {
                move.put("large", "x".repeat(1 << 20));
            }
        } finally {
            written.complete(true);
        }
        Poll.until(move::isEqual);
        following.awaitOutput("etcd writes faster than the cluster follows");
    }

    /** A change of etcd's leader fails the reads that wait for it, and no watch. */
    @Test
    void when_aReadOfEtcdFails_then_theWatchStaysOpen() throws Exception {
        Move.Run following = move.follow();
        watches.clear();
        AtomicBoolean hasFailed = new AtomicBoolean();
        move.toEtcd.onRequest("Range", RangeRequest.getDefaultInstance(), request -> {
            if (!hasFailed.getAndSet(true)) {
                throw new IllegalStateException("leader changed");
            }
            return request;
        });
        following.awaitOutput("trying again");
        putMany(5);
        Poll.until(move::isEqual);
        assertEquals(List.of(), watches);
    }

    @Test
    void when_stepsMustBeRepeated_then_theWatchStaysOpen() throws Exception {
        move.follow();
        move.put("first", "v");
        Poll.until(move::isEqual);
        watches.clear();
        AtomicInteger refusals = new AtomicInteger(3);
        move.toNode.onRequest(
                "Step",
                MigrationRequest.getDefaultInstance(),
                step -> step.hasFollow() && refusals.getAndDecrement() > 0
                        ? step.toBuilder().setSource(1).build()
                        : step);
        putMany(5);
        Poll.until(move::isEqual);
        assertEquals(List.of(), watches);
    }
}
