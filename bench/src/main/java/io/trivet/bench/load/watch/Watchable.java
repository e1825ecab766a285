package io.trivet.bench.load.watch;

import io.netty.channel.EventLoop;
import io.trivet.bench.load.system.GrpcTarget;

/** A system whose changes can be watched, and the interface that is measured. */
interface Watchable {

    GrpcTarget target();

    /**
     * Watches all keys, through the member that the watcher's number says.
     *
     * @param watcher its number, from 0
     * @return ends the watch, on the event loop thread
     */
    Runnable watch(EventLoop loop, int watcher, WatchListener listener);
}
