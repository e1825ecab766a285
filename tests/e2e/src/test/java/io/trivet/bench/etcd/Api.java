package io.trivet.bench.etcd;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.trivet.bench.etcd.Script.Step;
import io.trivet.etcd.LeaseLeasesResponse;
import io.trivet.etcd.LeaseStatus;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.ResponseHeader;
import io.trivet.testing.Poll;
import java.net.URI;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One system that serves etcd's API. Its nodes are asked in turn, and each answers with all that was acknowledged
 * before. Used by one thread.
 */
final class Api implements AutoCloseable {

    private static final int LARGEST = 64 << 20;
    private static final int LIMIT_SECONDS = 30;
    private static final String ALL = "key: \"\\000\" range_end: \"\\000\"";

    /** The answer to a write is never behind. */
    private static final Set<String> WRITES = Set.of("Put", "DeleteRange", "Compact");

    private final Numbers numbers = new Numbers();
    private final Gateway gateway = new Gateway(numbers);
    private final List<URI> nodes;
    private final List<ManagedChannel> channels;
    private int turn;
    private long begun;
    private @Nullable WatchStream watches;
    private @Nullable Stream<String> lines;
    private Inbox inbox = new Inbox();
    private UnaryOperator<Message> received = UnaryOperator.identity();

    Api(List<URI> nodes) {
        this.nodes = nodes;
        this.channels = nodes.stream().map(Api::connect).toList();
        for (int i = 0; i < nodes.size(); i++) {
            ResponseHeader header = upToDate(i);
            numbers.cluster(header.getClusterId());
            numbers.member(header.getMemberId());
        }
    }

    private static ManagedChannel connect(URI node) {
        return NettyChannelBuilder.forAddress(node.getHost(), node.getPort())
                .usePlaintext()
                .maxInboundMessageSize(LARGEST)
                .build();
    }

    List<URI> nodes() {
        return nodes;
    }

    /** Has each answer of a later step pass through this function. */
    void received(UnaryOperator<Message> function) {
        received = function;
    }

    /** Deletes everything, and counts revisions from here on. */
    void begin() {
        endStreams();
        send(0, "DeleteRange", ALL);
        LeaseLeasesResponse leases = (LeaseLeasesResponse) send(0, "LeaseLeases", "");
        for (LeaseStatus lease : leases.getLeasesList()) {
            send(0, "LeaseRevoke", "ID: " + lease.getID());
        }
        turn = 0;
        begun = System.nanoTime();
        numbers.begin(upToDate(0).getRevision());
    }

    /**
     * Does one step of a script and takes the answer apart.
     *
     * <ul>
     *   <li>{@code Watch} sends a request on the script's stream of watches, and has no answer.
     *   <li>{@code Receive 3} waits for three events or other messages of that stream. The watches may take turns as they
     *       like.
     *   <li>{@code Quiet 6} lets the script last six seconds, so that a message which comes by a timer is noticed.
     *   <li>{@code GET /version} and {@code POST /v3/kv/range {"key":"<a>"}} are calls over HTTP, where {@code <a>} is a in
     *       Base64. {@code OPEN} is a POST whose answer has no end: {@code Receive} takes its lines.
     *   <li>Everything else is a call over gRPC.
     * </ul>
     */
    Map<String, String> answer(Step step) {
        turn = (turn + 1) % nodes.size();
        if (!WRITES.contains(step.verb())) {
            upToDate(turn);
        }
        return switch (step.verb()) {
            case "Watch" -> {
                watches().send(numbers.toSystem(Rpc.request("Watch", step.text())));
                yield Map.of();
            }
            case "Receive" -> inbox.receive(Integer.parseInt(step.text()));
            case "Quiet" -> {
                long end = begun + TimeUnit.SECONDS.toNanos(Integer.parseInt(step.text()));
                Poll.until("the time has passed", () -> System.nanoTime() - end > 0);
                yield Map.of();
            }
            case "OPEN" -> {
                lines = gateway.open(nodes.get(turn), step, inbox);
                yield Map.of();
            }
            case "GET", "POST" -> gateway.answer(nodes.get(turn), step);
            default -> overGrpc(step);
        };
    }

    /** What came on the script's streams that no step has asked for. */
    Map<String, String> surplus() {
        return watches == null ? inbox.takeAll(fields -> true) : watches.surplus(request -> send(turn, "Put", request));
    }

    /** The revision of each node, as the script counts. */
    List<String> revisions() {
        return IntStream.range(0, nodes.size())
                .mapToObj(node -> numbers.toScript("revision", upToDate(node).getRevision()))
                .toList();
    }

    private WatchStream watches() {
        if (watches == null) {
            watches = new WatchStream(channels.get(turn), numbers, inbox, received);
        }
        return watches;
    }

    private void endStreams() {
        if (watches != null) {
            watches.close();
        }
        if (lines != null) {
            lines.close();
        }
        watches = null;
        lines = null;
        inbox = new Inbox();
    }

    private Map<String, String> overGrpc(Step step) {
        Map<String, String> answer = new LinkedHashMap<>();
        try {
            Message request = numbers.toSystem(Rpc.request(step.verb(), step.text()));
            Iterator<Message> messages = call(turn, step.verb(), request);
            for (int count = 1; messages.hasNext(); count++) {
                answer.put("messages", Integer.toString(count));
                answer.putAll(Fields.of(received.apply(messages.next()), numbers));
            }
            answer.put("grpc-status", "OK");
        } catch (StatusRuntimeException e) {
            answer.put("grpc-status", e.getStatus().getCode().name());
            answer.put("grpc-message", String.valueOf(e.getStatus().getDescription()));
        }
        return answer;
    }

    /** Asks a node for something that it knows only once it has applied all writes until now. */
    private ResponseHeader upToDate(int node) {
        return ((RangeResponse) send(node, "Range", "key: \"none\"")).getHeader();
    }

    private Message send(int node, String name, String request) {
        return call(node, name, Rpc.request(name, request)).next();
    }

    private Iterator<Message> call(int node, String name, Message request) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(LIMIT_SECONDS, TimeUnit.SECONDS);
        return ClientCalls.blockingServerStreamingCall(channels.get(node), Rpc.named(name), options, request);
    }

    @Override
    public void close() {
        endStreams();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
