package io.trivet.bench.load.watch;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.netty.channel.EventLoop;
import io.trivet.bench.load.etcd.GrpcChannels;

/** etcd's watch over gRPC: a stream for each watcher, all of a member on one connection. */
final class GrpcWatch {

    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private GrpcWatch() {}

    /** Watches all keys, and returns what cancels the watch. */
    static Runnable open(EventLoop loop, GrpcChannels channels, int watcher, WatchListener listener) {
        WatchCreateRequest all =
                WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
        return channels.watch(loop, watcher, all, answer -> read(answer, listener), listener::ended);
    }

    private static void read(WatchResponse answer, WatchListener listener) {
        if (answer.getCreated()) {
            listener.begun(answer.getHeader().getRevision());
        }
        answer.getEventsList().forEach(event -> listener.changed(event.getKv().getModRevision()));
    }
}
