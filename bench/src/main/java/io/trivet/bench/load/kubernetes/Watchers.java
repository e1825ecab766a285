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
 * Five watches of all records, over all members, as API servers have them. Each must tell of every update, once and in
 * order. Used by the event loop thread, except for {@link #open}.
 */
final class Watchers {

    static final int COUNT = 5;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private final Ledger ledger;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final List<Runnable> ends = new ArrayList<>();
    private final long[] newest = new long[COUNT];
    private final Map<Long, Update> updates = new HashMap<>();
    private int created;
    private boolean closed;

    /** What is known of the update with some revision: its events may come before its answer. */
    private static final class Update {
        private final List<Event> events = new ArrayList<>(COUNT);
        private @Nullable Answer answer;
    }

    private record Answer(PutRequest put, long replaced, Runnable then) {

        boolean agreesWith(Event event) {
            return event.getKv().getKey().equals(put.getKey())
                    && event.getKv().getValue().equals(put.getValue())
                    && event.getPrevKv().getModRevision() == replaced;
        }
    }

    /** @param ledger hears of wrong events */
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
            watchers.ends.add(
                    channels.watch(loop, i, request, answer -> watchers.told(watcher, answer), watchers::ended));
        }
        Futures.await(watchers.begun, START_TIMEOUT, "the start of the watches");
        return watchers;
    }

    /** A watch has an answer. */
    void told(int watcher, WatchResponse answer) {
        if (answer.getCreated() && ++created == COUNT) {
            begun.complete(null);
        }
        for (Event event : answer.getEventsList()) {
            long revision = event.getKv().getModRevision();
            if (revision <= newest[watcher]) {
                ledger.violation("a watcher heard of revision " + revision + " after " + newest[watcher]);
            }
            newest[watcher] = revision;
            Update update = updates.computeIfAbsent(revision, any -> new Update());
            update.events.add(event);
            endIfComplete(revision, update);
        }
    }

    /**
     * Waits until all watchers have heard of an update that was answered.
     *
     * @param replaced the revision of the record before
     */
    void await(PutRequest put, long replaced, long revision, Runnable then) {
        Update update = updates.computeIfAbsent(revision, any -> new Update());
        update.answer = new Answer(put, replaced, then);
        endIfComplete(revision, update);
    }

    private void endIfComplete(long revision, Update update) {
        Answer answer = update.answer;
        if (answer == null || update.events.size() < COUNT) {
            return;
        }
        updates.remove(revision);
        if (!update.events.stream().allMatch(answer::agreesWith)) {
            ledger.violation("a watcher heard of another record in revision " + revision);
        }
        answer.then().run();
    }

    /** Waits no longer for the events of an update. */
    void abandon(long revision) {
        Update update = updates.remove(revision);
        if (update != null) {
            int missing = COUNT - update.events.size();
            ledger.violation(missing + " of " + COUNT + " watchers did not hear of revision " + revision);
        }
    }

    private void ended(String why) {
        if (!closed) {
            ledger.violation(why);
        }
    }

    void close() {
        closed = true;
        ends.forEach(Runnable::run);
        ends.clear();
    }
}
