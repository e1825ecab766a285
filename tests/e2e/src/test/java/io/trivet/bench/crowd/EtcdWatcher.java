package io.trivet.bench.crowd;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.trivet.bench.etcd.Rpc;
import io.trivet.etcd.Event;
import io.trivet.etcd.WatchResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One watch on a stream of its own. It may be refused, but once it is created it must receive all that it expects. */
final class EtcdWatcher extends ClientCall.Listener<Message> {
    /** A client cancels each stream that was refused. After more than so many, a node with a small heap may close its connection. */
    private static final int HARMLESS_REFUSALS = 1_000;

    private final CompletableFuture<Void> created = new CompletableFuture<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Crowd crowd;
    private final ManagedChannel channel;
    private long missingBytes;
    private long revision;

    /**
     * @param watch a {@code WatchCreateRequest} in text format
     * @param bytes of all values and previous values that it expects
     */
    EtcdWatcher(Crowd crowd, ManagedChannel channel, String watch, long bytes) {
        this.crowd = crowd;
        this.channel = channel;
        this.missingBytes = bytes;
        ClientCall<Message, Message> call =
                channel.newCall(Rpc.named("Watch"), CallOptions.DEFAULT.withExecutor(crowd.events));
        call.start(this, new Metadata());
        call.sendMessage(Rpc.request("Watch", "create_request {" + watch + "}"));
        call.request(Integer.MAX_VALUE);
    }

    /** Makes changes once the watches are created, and waits until those have them. */
    static void expect(List<EtcdWatcher> watchers, Runnable changes) {
        watchers.forEach(watcher -> watcher.created.join());
        changes.run();
        watchers.forEach(watcher -> watcher.done.join());
    }

    @Override
    public void onMessage(Message message) {
        WatchResponse response = (WatchResponse) message;
        created.complete(null);
        if (response.getCanceled()
                || (response.getEventsCount() > 0
                        && response.getEvents(0).getKv().getModRevision() <= revision)) {
            done.completeExceptionally(
                    new AssertionError("cancelled, or revision " + revision + " was split or repeated"));
        }
        for (Event event : response.getEventsList()) {
            revision = event.getKv().getModRevision();
            missingBytes -= event.getKv().getValue().size()
                    + event.getPrevKv().getValue().size();
        }
        if (missingBytes == 0) {
            done.complete(null);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        boolean isCutOff = status.getCode() == Status.Code.UNAVAILABLE
                && crowd.refusedWatches.getOrDefault(channel, 0) > HARMLESS_REFUSALS;
        if ((created.complete(null) && Crowd.isRefusal(status)) || isCutOff) {
            crowd.refusedWatches.merge(channel, 1, Integer::sum);
            crowd.etcdRefusals.incrementAndGet();
            done.complete(null);
        }
        done.completeExceptionally(status.asException());
    }
}
