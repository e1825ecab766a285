package io.trivet.bench.load.watch;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.netty.channel.EventLoop;
import io.trivet.bench.load.system.GrpcTarget;

/** etcd's watch over gRPC: a stream for each watcher, all of a member on one connection. */
record EtcdWatches(GrpcTarget target) implements Watchable {

    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    @Override
    public Runnable watch(EventLoop loop, int watcher, WatchListener listener) {
        WatchCreateRequest all =
                WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
        return target.channels().watch(loop, watcher, all, answer -> read(answer, listener), listener::ended);
    }

    private static void read(WatchResponse answer, WatchListener listener) {
        if (answer.getCreated()) {
            listener.begun(answer.getHeader().getRevision());
        }
        answer.getEventsList().forEach(event -> listener.changed(event.getKv().getModRevision()));
    }
}
