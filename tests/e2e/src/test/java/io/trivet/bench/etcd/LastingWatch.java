package io.trivet.bench.etcd;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.trivet.etcd.Event;
import io.trivet.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A watch that goes on through another member, behind the last revision that it has seen, when its stream ends. Safe for
 * use by several threads.
 */
final class LastingWatch implements AutoCloseable {

    private final String range;
    private final ManagedChannel further;
    private final List<Event> events = new ArrayList<>();
    private final Set<String> ends = new TreeSet<>();
    private boolean isBegun;
    private boolean isClosed;
    private long seen;
    private ClientCall<Message, Message> stream;

    /**
     * Begins now.
     *
     * @param range the keys, as fields of the request
     * @param first the member that has the first stream
     * @param further the client that has the later ones
     */
    LastingWatch(String range, ManagedChannel first, ManagedChannel further) {
        this.range = range;
        this.further = further;
        this.stream = open(first);
    }

    private ClientCall<Message, Message> open(ManagedChannel client) {
        ClientCall<Message, Message> call = client.newCall(Rpc.named("Watch"), CallOptions.DEFAULT);
        call.start(new Listener(), new Metadata());
        call.request(Integer.MAX_VALUE);
        String start = seen == 0 ? "" : " start_revision: " + (seen + 1);
        call.sendMessage(Rpc.request("Watch", "create_request { " + range + start + " }"));
        return call;
    }

    synchronized boolean isBegun() {
        return isBegun;
    }

    synchronized List<Event> events() {
        return List.copyOf(events);
    }

    /** The codes with which streams have ended. */
    synchronized Set<String> ends() {
        return Set.copyOf(ends);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        stream.cancel("the watch is over", null);
    }

    private final class Listener extends ClientCall.Listener<Message> {

        @Override
        public void onMessage(Message message) {
            synchronized (LastingWatch.this) {
                WatchResponse response = (WatchResponse) message;
                isBegun = true;
                events.addAll(response.getEventsList());
                seen = seenWith(response);
            }
        }

        /** The header has the revision of the store, whose last events may still be on their way. Only the first answer is behind none. */
        private long seenWith(WatchResponse response) {
            int count = response.getEventsCount();
            if (count > 0) {
                return response.getEvents(count - 1).getKv().getModRevision();
            }
            return seen == 0 ? response.getHeader().getRevision() : seen;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            synchronized (LastingWatch.this) {
                if (!isClosed) {
                    ends.add(Clients.code(status));
                    stream = open(further);
                }
            }
        }
    }
}
