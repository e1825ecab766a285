package io.trivet.bench.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.trivet.etcd.Event;
import io.trivet.etcd.WatchResponse;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * One stream of watches over gRPC. How many revisions share a message depends on time, so it takes messages apart into
 * events, and checks what holds for all: no revision is cut, unless into fragments, and no header is behind.
 */
final class WatchStream extends ClientCall.Listener<Message> implements AutoCloseable {

    /** Stands for the stream itself, as the last of its watches. */
    static final long ENDED = Long.MAX_VALUE;

    /** The key of the last watch, behind those of all scripts. */
    private static final String LAST_KEY = "~";

    private static final long LAST = 1L << 40;

    /** Trivet tells the changes of one revision in the order of their keys, etcd in that of the operations. */
    private static final Comparator<Event> ORDER = Comparator.<Event>comparingLong(
                    event -> event.getKv().getModRevision())
            .thenComparing(event -> event.getKv().getKey(), ByteString.unsignedLexicographicalComparator());

    private final Numbers numbers;
    private final ClientCall<Message, Message> call;
    private final Inbox inbox;
    private final UnaryOperator<Message> received;
    private volatile boolean isOver;
    private WatchResponse previous = WatchResponse.getDefaultInstance();

    WatchStream(ManagedChannel channel, Numbers numbers, Inbox inbox, UnaryOperator<Message> received) {
        this.numbers = numbers;
        this.inbox = inbox;
        this.received = received;
        this.call = channel.newCall(Rpc.named("Watch"), CallOptions.DEFAULT);
        call.start(this, new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    void send(Message request) {
        call.sendMessage(request);
    }

    /** Adds one more watch and has it notified: what came before that, no step has asked for. */
    Map<String, String> surplus(Consumer<String> put) {
        isOver = true;
        String request = "key: \"" + LAST_KEY + "\"";
        send(Rpc.request("Watch", "create_request { " + request + " watch_id: " + LAST + " }"));
        inbox.await(LAST, 1);
        put.accept(request);
        inbox.await(LAST, 2);
        return inbox.takeAll(fields ->
                !LAST_KEY.equals(fields.get("kv.key")) && !Long.toString(LAST).equals(fields.get("watch_id")));
    }

    @Override
    public void onMessage(Message message) {
        WatchResponse response = (WatchResponse) (isOver ? message : received.apply(message));
        if (response.getEventsCount() == 0) {
            inbox.add(response.getWatchId(), Fields.of(response, numbers));
        }
        boolean cut = cut(response);
        for (Event event : response.getEventsList().stream().sorted(ORDER).toList()) {
            Map<String, String> fields = Fields.of(event, numbers);
            fields.put("watch_id", Long.toString(response.getWatchId()));
            if (response.getHeader().getRevision() < event.getKv().getModRevision()) {
                fields.put("header.revision", "behind the event");
            }
            if (cut) {
                fields.put("events", "of a revision that began in the message before");
            }
            inbox.add(response.getWatchId(), fields);
        }
        previous = response;
    }

    private boolean cut(WatchResponse response) {
        return response.getEventsCount() > 0
                && previous.getEventsCount() > 0
                && previous.getWatchId() == response.getWatchId()
                && !previous.getFragment()
                && previous.getEvents(previous.getEventsCount() - 1).getKv().getModRevision()
                        == response.getEvents(0).getKv().getModRevision();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        inbox.add(
                ENDED,
                Map.of(
                        "grpc-status",
                        status.getCode().name(),
                        "grpc-message",
                        String.valueOf(status.getDescription())));
    }

    @Override
    public void close() {
        call.cancel("the script is over", null);
    }
}
