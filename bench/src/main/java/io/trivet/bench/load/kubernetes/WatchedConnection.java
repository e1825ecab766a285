package io.trivet.bench.load.kubernetes;

import io.etcd.jetcd.api.PutRequest;
import io.grpc.ManagedChannel;
import io.netty.channel.EventLoop;
import io.trivet.bench.load.etcd.GrpcChannels;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.ResponseListener;

/** Completes a write only when all watchers have its event too. */
public final class WatchedConnection extends ApiServerConnection {

    private final Watchers watchers;

    private long written;

    private WatchedConnection(ManagedChannel channel, Watchers watchers) {
        super(channel, 1);

        this.watchers = watchers;
    }

    /** Opens the watchers, and returns a connector for one set of clients. The watchers close with them. */
    public static Connector connector(GrpcChannels channels, EventLoop loop, Ledger ledger) {
        Watchers watchers = Watchers.open(channels, loop, ledger);
        return (same, client) -> new WatchedConnection(channels.channel(loop, client), watchers);
    }

    @Override
    void written(PutRequest put, long replaced, long revision, ResponseListener listener) {
        written = revision;
        watchers.await(put, replaced, revision, () -> listener.written(revision));
    }

    @Override
    public void abandon() {
        watchers.abandon(written);
        super.abandon();
    }

    @Override
    public void close() {
        abandon();
        watchers.close();
    }
}
