package io.trivet.server.http.etcd;

import com.google.protobuf.Message;
import io.trivet.etcd.WatchCancelRequest;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.auth.Authorization;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.access.StreamAccess;
import io.trivet.server.http.etcd.rpc.CompactedRevision;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.etcd.rpc.GrpcStatus;
import io.trivet.server.http.etcd.rpc.GrpcStatus.Code;
import io.trivet.server.http.etcd.rpc.LeaderNeed;
import io.trivet.server.http.etcd.rpc.MessageStream;
import io.trivet.server.http.etcd.rpc.OrderedResponses;
import io.trivet.server.http.etcd.rpc.PendingMemory;
import io.trivet.server.http.etcd.rpc.StreamedCall;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.watch.Watch;
import io.trivet.server.service.watch.WatchService;
import io.trivet.server.service.watch.Watcher;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Permission.Access;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioExecutor;

/**
 * {@code etcdserverpb.Watch/Watch}: any number of watches over one stream. Most streams have one watch, so the
 * collections start small.
 *
 * <p>This must hold: the client's messages are handled one at a time, so that watches are confirmed in the order of
 * their requests. No other message comes between the parts of a revision. Progress is reported for a revision only
 * after all events up to it were sent.
 */
final class WatchCall implements StreamedCall<WatchRequest> {
    /** The watch ID that means no watch, or all watches. */
    private static final long NO_ID = -1;

    /** How often a client is sent progress notifications for its idle watches, if it has asked for them. */
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    /**
     * How long the existing watches of a call continue before it is closed for lack of room: all nodes may be full, and
     * its client cycles through them.
     */
    private static final Duration STAY_WHEN_FULL = Duration.ofSeconds(1);

    private final Request request;
    private final WatchService service;
    private final StreamAccess access;
    private final ClusterService cluster;
    private final ResponseHeaders headers;
    private final MessageStream<WatchRequest> stream;
    private final @Nullable Duration leaderTimeout;
    private final PendingMemory memory;
    private final OrderedResponses responses;
    private final Map<Long, WatchEvents> watches = new HashMap<>(2);

    /** The watches that may have something to send. Any thread may add to the queue. */
    private final Queue<WatchEvents> ready = new ConcurrentLinkedQueue<>();

    /** The watch whose revision is being sent in parts. No other message may come between them. */
    private @Nullable WatchEvents unfinished;

    /** The watch whose next message waits for memory. The others keep their order after it. */
    private @Nullable WatchEvents waiting;

    /** The newest revision of which the client was sent a change. */
    private long latest;

    /** Whether the client has requested a progress notification for all watches. */
    private boolean isProgressRequested;

    /** The watches that are due for a progress notification. */
    private final Queue<WatchEvents> quiet = new ArrayDeque<>(0);

    /**
     * The client's messages that arrived while a watch is being created or is {@link #unfinished}. They are handled one
     * at a time.
     */
    private final Queue<Runnable> received = new ArrayDeque<>(0);

    private boolean isBeginning;
    private boolean isClosed;
    private long nextId;
    private XnioExecutor.@Nullable Key timer;

    /** @param maxLeaderWait how long a client that requires a leader waits for one */
    private WatchCall(
            Request request,
            Services services,
            ResponseHeaders headers,
            MessageStream<WatchRequest> stream,
            Duration maxLeaderWait) {
        this.request = request;
        this.service = services.watches();
        this.access = new StreamAccess(services);
        this.cluster = services.cluster();
        this.headers = headers;
        this.stream = stream;
        this.leaderTimeout = LeaderNeed.isRequested(request) ? maxLeaderWait : null;
        this.memory = new PendingMemory(request.lastingMemory());
        this.responses = new OrderedResponses(stream, memory);
    }

    static void addTo(EtcdMethods methods, Services services, ResponseHeaders headers, NodeConfig config) {
        int keys = EtcdApi.rangeBytes(config.limits());
        Duration maxLeaderWait = config.raft().maxStalenessForEtcdWatches();
        methods.addStream(
                new EtcdService("etcdserverpb.Watch", "/v3/", Rule.IN_HANDLER, keys).read("Watch", "watch"),
                WatchRequest.getDefaultInstance(),
                (request, stream) -> new WatchCall(request, services, headers, stream, maxLeaderWait));
    }

    @Override
    public void received(WatchRequest message) {
        int bytes = message.getSerializedSize();
        if (received.size() == OrderedResponses.MAX_PENDING) {
            throw EtcdErrors.TOO_MANY_PENDING.exception();
        }
        memory.take(bytes);
        Runnable handling = handling(message);
        received.add(() -> {
            memory.release(bytes);
            handling.run();
        });
        handleReceived();
    }

    private void handleReceived() {
        while (!isBeginning && unfinished == null && !received.isEmpty()) {
            received.remove().run();
        }
    }

    /**
     * Returns the task that handles a message. A watch starts at the node's position on arrival, however long it waits
     * for earlier messages: the client may write meanwhile.
     */
    private Runnable handling(WatchRequest message) {
        return switch (message.getRequestUnionCase()) {
            case CREATE_REQUEST -> {
                CompletableFuture<Long> here = service.here(request.executor());
                yield () -> create(message.getCreateRequest(), here);
            }
            case CANCEL_REQUEST -> () -> cancel(message.getCancelRequest());
            case PROGRESS_REQUEST ->
                () -> {
                    isProgressRequested = true;
                    stream.wake();
                };
            case REQUESTUNION_NOT_SET -> () -> {}; // from a newer client
        };
    }

    private void create(WatchCreateRequest createRequest, CompletableFuture<Long> here) {
        KeyRange range = KeyValues.watched(createRequest.getKey(), createRequest.getRangeEnd());
        int bytes = createRequest.getSerializedSize();
        memory.take(bytes); // until the watch has its own
        isBeginning = true;
        access.decide(request, now -> open(now, createRequest, range, here))
                .whenComplete((watch, failure) -> stream.execute(() -> {
                    memory.release(bytes);
                    isBeginning = false;
                    begin(createRequest, watch, failure);
                    handleReceived();
                }));
    }

    /** @param now the request with its client's current permissions */
    private CompletableFuture<Watch> open(
            Request now, WatchCreateRequest createRequest, KeyRange range, CompletableFuture<Long> here) {
        long first = createRequest.getStartRevision();
        if (first < 0) {
            throw EtcdErrors.COMPACTED.exception();
        }
        now.authorization().require(Access.READ, range);
        now.authorization().requireConfirmed();
        if (range.isEmpty()) {
            throw EtcdErrors.EMPTY_WATCH.exception();
        } else if (createRequest.getWatchId() != 0 && watches.containsKey(createRequest.getWatchId())) {
            throw EtcdErrors.DUPLICATE_WATCH.exception();
        }
        var wanted = io.trivet.server.service.watch.WatchRequest.resumable(range, first, createRequest.getPrevKv());
        return service.openHere(wanted, watcher(now, range, watches.isEmpty()), leaderTimeout, here);
    }

    /**
     * The client of a watch that starts now, and continues for as long as the client may read its keys.
     *
     * @param isFirst whether its stream has no other watch, with which it would share the connection
     */
    static Watcher watcher(Request request, KeyRange keys, boolean isFirst) {
        Authorization authorization = request.authorization();
        return new Watcher(
                () -> authorization.mayStillRead(keys), isFirst && request.ownsConnection(), request.lastingMemory());
    }

    private long newId(WatchCreateRequest createRequest) {
        if (createRequest.getWatchId() != 0) {
            return createRequest.getWatchId();
        }
        while (watches.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void begin(WatchCreateRequest createRequest, @Nullable Watch watch, @Nullable Throwable failure) {
        if (watch == null) {
            refuse(createRequest, Objects.requireNonNull(failure));
        } else if (isClosed) {
            watch.close();
        } else {
            begin(new WatchEvents(newId(createRequest), createRequest, headers, watch, stream));
        }
    }

    private void begin(WatchEvents events) {
        watches.put(events.id(), events);
        responses.add(response(events.id(), events.revision()).setCreated(true).build());
        ready.add(events);
        if (timer == null) {
            timer = stream.after(PROGRESS_INTERVAL, this::tick);
        }
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(headers.at(revision)).setWatchId(id);
    }

    private WatchResponse refused(String reason) {
        return cancelled(NO_ID, reason).setCreated(true).build();
    }

    /**
     * Refuses a watch. One whose start revision is compacted is created and then cancelled, so that its client lists
     * again, and keeps the stream for other watches.
     */
    private void refuse(WatchCreateRequest createRequest, Throwable failure) {
        GrpcStatus status = status(failure);
        if (Failure.of(failure) instanceof Failure.Compacted past) {
            long id = newId(createRequest);
            responses.add(response(id, service.revision()).setCreated(true).build());
            responses.add(compacted(id, past));
        } else if (status.equals(EtcdErrors.TOO_MANY_REQUESTS)) {
            refuseForLackOfRoom();
        } else if (status.code() == Code.UNAVAILABLE) {
            stream.end(status);
        } else if (!hasToken() && !mayContinue()) { // its client can log in, and open the watch on a new call
            stream.end(EtcdErrors.forNextNode(status));
        } else {
            responses.add(refused(status.text()));
        }
    }

    /**
     * A client abandons a watch that is refused, but reopens all its watches at the next node when the call is closed.
     * In a single-node cluster, closing the call would only interrupt its existing watches.
     */
    private void refuseForLackOfRoom() {
        GrpcStatus full = EtcdErrors.forNextNode(EtcdErrors.TOO_MANY_REQUESTS);
        if (watches.isEmpty()) {
            stream.end(full);
        } else if (cluster.members().size() == 1) {
            responses.add(refused(full.text()));
        } else {
            isBeginning = true; // clients match responses to watches by their order
            stream.after(STAY_WHEN_FULL, () -> stream.end(full));
        }
    }

    private boolean hasToken() {
        return !request.authorization().caller().token().isEmpty();
    }

    private GrpcStatus status(Throwable failure) {
        return EtcdErrors.status(failure, hasToken());
    }

    /** Whether the call continues after its client has lost the permission for a watch. */
    private boolean mayContinue() {
        return !request.authorization().hasLostAccess();
    }

    private void cancel(WatchCancelRequest createRequest) {
        WatchEvents events = watches.remove(createRequest.getWatchId());
        if (events != null) {
            events.close();

            responses.add(cancelled(events.id(), "").build());
        }
    }

    private WatchResponse.Builder cancelled(long id, String reason) {
        return response(id, service.revision()).setCanceled(true).setCancelReason(reason);
    }

    /** The response that cancels a watch whose revisions are compacted. */
    private WatchResponse compacted(long id, Failure.Compacted past) {
        return cancelled(id, "")
                .setCompactRevision(CompactedRevision.toEtcd(past.compactedRevision()))
                .build();
    }

    /**
     * Returns the next progress notification. Must be called only when there is nothing else to send: a client drops
     * later events up to that revision. While a watch lags, the notification for all watches has to wait.
     */
    private @Nullable WatchResponse progress() {
        if (!isProgressRequested && quiet.isEmpty()) {
            return null;
        }
        long revision = service.position();
        if (isProgressRequested
                && !watches.isEmpty()
                && watches.values().stream().allMatch(events -> events.hasSent(revision))) {
            if (revision >= latest) {
                isProgressRequested = false;
                return response(NO_ID, revision).build();
            }
            service.whenInStep(stream::wake); // not all watches have received the latest revision yet
        }
        for (WatchEvents events = quiet.poll(); events != null; events = quiet.poll()) {
            if (watches.get(events.id()) == events && events.hasSent(revision) && revision >= latest) {
                events.progressSent(revision);
                return response(events.id(), revision).build();
            }
        }
        return null;
    }

    private void markReady(WatchEvents events) {
        ready.add(events);
        stream.wake();
    }

    @Override
    public @Nullable Message next() {

        Message response = unfinished == null ? responses.next() : null;
        if (response != null) {
            return response;
        }
        while (true) {
            WatchEvents events = unfinished != null ? unfinished : waiting != null ? waiting : ready.poll();
            waiting = null;
            if (events == null) {
                return progress();
            } else if (watches.get(events.id()) != events) {
                continue; // cancelled
            }
            WatchResponse next = next(events);
            if (unfinished != null && !events.isInParts()) {
                stream.execute(this::handleReceived);
            }
            unfinished = events.isInParts() ? events : null;
            waiting = events.awaitsMemory() ? events : null;
            if (next != null && unfinished == null) {
                ready.add(events);
            }
            if (next != null && next.getEventsCount() > 0) {
                latest = Math.max(latest, next.getHeader().getRevision());
            }
            if (next != null || unfinished != null || waiting != null) {
                return next;
            }
        }
    }

    @Override
    public long rest() {
        return unfinished == null ? 0 : unfinished.rest();
    }

    private @Nullable WatchResponse next(WatchEvents events) {
        try {
            return events.next(() -> markReady(events));
        } catch (FailureException e) {
            if (events.rest() > 0) {
                throw e; // no error can be sent within a message: the call is aborted, and its client resumes it
            }
            watches.remove(events.id(), events);
            events.close();
            if (e.failure() instanceof Failure.Compacted past) {
                return compacted(events.id(), past);
            } else if (ErrorResponses.isRefusal(e) && mayContinue()) {
                return cancelled(events.id(), EtcdErrors.PERMISSION_DENIED.text())
                        .build();
            }
            stream.end(EtcdErrors.forNextNode(status(e)));
            return null;
        }
    }

    private void tick() {
        for (WatchEvents events : watches.values()) {
            if (events.wantsProgress()) {
                quiet.add(events);
            }
            events.beginInterval();
        }
        timer = watches.isEmpty() ? null : stream.after(PROGRESS_INTERVAL, this::tick);
        stream.wake();
    }

    @Override
    public void closed() {
        isClosed = true;
        received.clear();
        responses.close();
        if (timer != null) {
            timer.remove();
        }
        watches.values().forEach(WatchEvents::close);
        watches.clear();
        ready.clear();
        quiet.clear();
    }
}
