package io.trivet.bench.load.watch;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.netty.channel.EventLoop;
import io.trivet.bench.load.etcd.GrpcChannels;

/** A watch over etcd's gRPC API. Each has its own stream, and those of one member share a connection. */
final class GrpcWatch {

    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private GrpcWatch() {}

    /** Watches all keys, and returns what cancels the watch. */
    static Runnable open(EventLoop loop, GrpcChannels channels, int watcher, WatchListener listener) {
        WatchCreateRequest all =
                WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
        return channels.watch(loop, watcher, all, response -> read(response, listener), listener::closed);
    }

    private static void read(WatchResponse response, WatchListener listener) {
        if (response.getCreated()) {
            listener.begun(response.getHeader().getRevision());
        }
        response.getEventsList().forEach(event -> listener.changed(event.getKv().getModRevision()));
    }
}
