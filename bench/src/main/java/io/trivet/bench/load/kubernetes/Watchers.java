package io.trivet.bench.load.kubernetes;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.netty.channel.EventLoop;
import io.trivet.bench.load.etcd.GrpcChannels;
import io.trivet.bench.load.generator.Futures;
import io.trivet.bench.load.generator.Keyspace;
import io.trivet.bench.load.generator.Ledger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Five watches of all records, over all members, as API servers have them. Each must receive every update, once and in
 * order. Used by the event loop thread, except for {@link #open}.
 */
final class Watchers {

    static final int COUNT = 5;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private final Ledger ledger;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final List<Runnable> cancels = new ArrayList<>();
    private final long[] newest = new long[COUNT];
    private final Map<Long, Update> updates = new HashMap<>();
    private int created;
    private boolean closed;

    /** The response and the events of one update, which may arrive in any order. */
    private static final class Update {
        private final List<Event> events = new ArrayList<>(COUNT);
        private @Nullable Response response;
    }

    private record Response(PutRequest put, long replaced, Runnable then) {

        boolean agreesWith(Event event) {
            return event.getKv().getKey().equals(put.getKey())
                    && event.getKv().getValue().equals(put.getValue())
                    && event.getPrevKv().getModRevision() == replaced;
        }
    }

    /** @param ledger receives a violation for each wrong event */
    Watchers(Ledger ledger) {
        this.ledger = ledger;
    }

    /** Begins the watches, and waits until the members have them. */
    static Watchers open(GrpcChannels channels, EventLoop loop, Ledger ledger) {
        Watchers watchers = new Watchers(ledger);
        Keyspace keyspace = ledger.keyspace();
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFrom(keyspace.key(0)))
                .setRangeEnd(ByteString.copyFrom(keyspace.key(keyspace.keys())))
                .setPrevKv(true)
                .setProgressNotify(true)
                .build();
        for (int i = 0; i < COUNT; i++) {
            int watcher = i;
            watchers.cancels.add(channels.watch(
                    loop, i, request, response -> watchers.received(watcher, response), watchers::onClose));
        }
        Futures.await(watchers.begun, START_TIMEOUT, "the start of the watches");
        return watchers;
    }

    /** Handles a response of one watch. */
    void received(int watcher, WatchResponse response) {
        if (response.getCreated() && ++created == COUNT) {
            begun.complete(null);
        }
        for (Event event : response.getEventsList()) {
            long revision = event.getKv().getModRevision();
            if (revision <= newest[watcher]) {
                ledger.violation("a watcher heard of revision " + revision + " after " + newest[watcher]);
            }
            newest[watcher] = revision;
            Update update = updates.computeIfAbsent(revision, any -> new Update());
            update.events.add(event);
            completeIfReady(revision, update);
        }
    }

    /**
     * Runs {@code then} once all watchers have the event of an acknowledged update.
     *
     * @param replaced the record's previous revision
     */
    void await(PutRequest put, long replaced, long revision, Runnable then) {
        Update update = updates.computeIfAbsent(revision, any -> new Update());
        update.response = new Response(put, replaced, then);
        completeIfReady(revision, update);
    }

    private void completeIfReady(long revision, Update update) {
        Response response = update.response;
        if (response == null || update.events.size() < COUNT) {
            return;
        }
        updates.remove(revision);
        if (!update.events.stream().allMatch(response::agreesWith)) {
            ledger.violation("a watcher heard of another record in revision " + revision);
        }
        response.then().run();
    }

    /** Stops waiting for the events of an update, and records the missing ones as a violation. */
    void abandon(long revision) {
        Update update = updates.remove(revision);
        if (update != null) {
            int missing = COUNT - update.events.size();
            ledger.violation(missing + " of " + COUNT + " watchers did not hear of revision " + revision);
        }
    }

    private void onClose(String why) {
        if (!closed) {
            ledger.violation(why);
        }
    }

    void close() {
        closed = true;
        cancels.forEach(Runnable::run);
        cancels.clear();
    }
}
