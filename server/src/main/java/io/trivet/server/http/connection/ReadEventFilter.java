package io.trivet.server.http.connection;

import java.util.function.Function;
import org.xnio.StreamConnection;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitStreamSourceChannel;
import org.xnio.conduits.ReadReadyHandler;
import org.xnio.conduits.StreamSourceConduit;

/** Decides for each read event of a connection whether Undertow receives it. */
abstract class ReadEventFilter extends AbstractStreamSourceConduit<StreamSourceConduit> {
    ReadEventFilter(StreamSourceConduit next) {
        super(next);
    }

    /** Must be called before anything is read. */
    static void add(StreamConnection connection, Function<StreamSourceConduit, ReadEventFilter> filter) {
        ConduitStreamSourceChannel channel = connection.getSourceChannel();
        ReadEventFilter added = filter.apply(channel.getConduit());
        added.setReadReadyHandler(new ReadReadyHandler.ChannelListenerHandler<>(channel));
        channel.setConduit(added);
    }

    /** Called once for each event, on the I/O thread. */
    abstract boolean isWanted();

    @Override
    public final void setReadReadyHandler(ReadReadyHandler handler) {
        next.setReadReadyHandler(new ReadReadyHandler() {
            @Override
            public void readReady() {
                if (isWanted()) {
                    handler.readReady();
                }
            }

            @Override
            public void forceTermination() {
                handler.forceTermination();
            }

            @Override
            public void terminated() {
                handler.terminated();
            }
        });
    }
}
