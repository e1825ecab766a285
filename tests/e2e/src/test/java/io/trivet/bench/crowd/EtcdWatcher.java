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
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** One watch on a stream of its own. A refusal is counted. Once the watch is created, it must receive all that it expects. */
final class EtcdWatcher extends ClientCall.Listener<Message> {
    private final CompletableFuture<Void> created = new CompletableFuture<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Crowd crowd;
    private final ClientCall<Message, Message> call;
    private long missingBytes;
    private long revision;

    private EtcdWatcher(Crowd crowd, ManagedChannel channel, Message request, long bytes) {
        this.crowd = crowd;
        this.missingBytes = bytes;
        call = channel.newCall(Rpc.named("Watch"), CallOptions.DEFAULT);
        call.start(this, new Metadata());
        call.sendMessage(request);
        call.request(Integer.MAX_VALUE);
    }

    /**
     * Opens watches at once, and waits until each is created or refused.
     *
     * @param bytes of all values and previous values that each expects
     */
    static List<EtcdWatcher> open(
            Crowd crowd, int count, IntFunction<ManagedChannel> channel, Message request, long bytes) {
        List<EtcdWatcher> watchers = IntStream.range(0, count)
                .mapToObj(i -> new EtcdWatcher(crowd, channel.apply(i), request, bytes))
                .toList();
        Crowd.awaitAll(
                "new watches", watchers.stream().map(watcher -> watcher.created).toList());
        return watchers;
    }

    static void awaitEvents(List<EtcdWatcher> watchers) {
        Crowd.awaitAll("watches", watchers.stream().map(watcher -> watcher.done).toList());
    }

    /** Resets the stream. */
    void cancel() {
        call.cancel("no longer needed", null);
    }

    @Override
    public void onMessage(Message message) {
        WatchResponse response = (WatchResponse) message;
        created.complete(null);
        if (response.getCanceled()) {
            done.completeExceptionally(new IllegalStateException("the server cancelled the watch: " + response));
        } else if (response.getEventsCount() > 0
                && response.getEvents(0).getKv().getModRevision() <= revision) {
            done.completeExceptionally(new AssertionError("revision " + revision + " was split or repeated"));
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
        if (!created.isDone() && Crowd.isRefusal(status)) {
            crowd.refusals.incrementAndGet();
            created.complete(null);
            done.complete(null);
        } else if (!done.isDone()) {
            created.completeExceptionally(status.asException());
            done.completeExceptionally(status.asException());
        }
    }
}
