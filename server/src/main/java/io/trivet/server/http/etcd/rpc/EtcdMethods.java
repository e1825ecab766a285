package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.flow.Stay;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Endpoint;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.PartLimit;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.response.ResponseLimits;
import io.trivet.statemachine.command.Permission.Access;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/** Collects the methods of etcd's API, each at its gRPC path and at its paths in the JSON gateway. */
public final class EtcdMethods {
    private static final Map<String, String> OK = GrpcMessages.trailers(GrpcStatus.OK);

    /** The factor by which a message may be longer as JSON. */
    private static final int GATEWAY_FACTOR = 2;

    /**
     * Responds to one message with another, or with a whole {@link Response}. Runs on an I/O thread and must not block.
     */
    @FunctionalInterface
    public interface Call<Q extends Message, A> {
        CompletableFuture<A> respond(Request request, Q message);
    }

    /**
     * What must be known about a method before its body is read.
     *
     * @param name as in {@code etcdserverpb.KV/Range}
     * @param gateway its paths in the JSON gateway
     * @param rule what a token must allow
     * @param isWrite whether it may change data
     * @param maxBytes the maximum size of a client's message
     * @param parts the limit for the lists in that message
     */
    public record Signature(
            String name, List<String> gateway, Rule rule, boolean isWrite, int maxBytes, PartLimit parts) {}

    private final ResponseLimits streams;
    private final long maxJsonBytes;
    private final CallMetrics metrics;
    private final BooleanSupplier hasLeader;
    private final List<EtcdMethod> all = new ArrayList<>();

    /**
     * @param streams the limits for streaming calls
     * @param hasLeader whether this node knows a leader
     */
    public EtcdMethods(ResponseLimits streams, MemoryBudget memory, CallMetrics metrics, BooleanSupplier hasLeader) {
        this.hasLeader = hasLeader;
        this.maxJsonBytes = memory.largestResultBytes() / 2;
        this.streams = streams;
        this.metrics = metrics;
    }

    public List<EtcdMethod> all() {
        return all;
    }

    /** Adds a method that is not counted in the metrics. */
    public void add(EtcdMethod method) {
        all.add(method);
    }

    /** @param prototype the default instance of the message that the client sends */
    public <Q extends Message, A extends Message> void add(Signature signature, Q prototype, Call<Q, A> call) {
        add(
                signature,
                prototype,
                (request, message) -> call.respond(request, message).thenApply(EtcdMethods::overGrpc),
                // A write is applied already, and its response is short enough.
                (request, message) -> call.respond(request, message)
                        .thenApply(response -> signature.isWrite() ? inJson(response) : inJsonIfShort(response)));
    }

    /**
     * Adds a method that encodes its responses itself.
     *
     * @param overGrpc handles a message over gRPC
     * @param inJson handles a message through the JSON gateway
     */
    public <Q extends Message> void add(
            Signature signature, Q prototype, Call<Q, Response> overGrpc, Call<Q, Response> inJson) {
        addGateway(signature, request -> {
            long parts = GatewayJson.count(request.body(), prototype.getDescriptorForType(), signature.parts());
            return request.withParts(
                    parts,
                    () -> respond(inJson, request, GatewayJson.message(request.body(), prototype, signature.parts())));
        });
        addGrpc(signature, prototype, overGrpc);
    }

    /** Adds a method whose response has a list of any length. */
    public <Q extends Message> void addPaged(Signature signature, Q prototype, Call<Q, PagedMessage> call) {
        add(
                signature,
                prototype,
                (request, message) -> call.respond(request, message).thenCompose(PagedMessage::overGrpc),
                (request, message) -> call.respond(request, message).thenApply(PagedMessage::inJson));
    }

    /** Adds a method that is served over gRPC only. */
    public <Q extends Message> void addGrpc(Signature signature, Q prototype, Call<Q, Response> overGrpc) {
        int maxBytes = signature.maxBytes();
        addGrpc(signature, maxBytes + GrpcMessages.HEADER_BYTES, request -> {
            ByteString encoded = GrpcMessages.unframe(request.body(), request.header("grpc-encoding"), maxBytes);
            long parts = ProtobufParts.count(encoded, prototype.getDescriptorForType(), signature.parts());
            Request timed = request.withTimeout(GrpcTimeout.of(request));
            return request.withParts(
                    parts, () -> respond(overGrpc, timed, GrpcMessages.decode(encoded, prototype, true)));
        });
    }

    private <Q extends Message> CompletableFuture<Response> respond(
            Call<Q, Response> call, Request request, Q message) {
        requireLeader(request, message);
        return call.respond(request, message);
    }

    /** A call that needs a leader anyway may wait for an election, unless this node is partitioned from the others. */
    private void requireLeader(Request request, Message message) {
        boolean isRefused = LeaderNeed.isImplied(message)
                ? request.isLeaderless()
                : LeaderNeed.isRequested(request) && (request.isLeaderless() || !hasLeader.getAsBoolean());
        if (isRefused) {
            throw EtcdErrors.NO_LEADER.exception();
        }
    }

    /** A gRPC response with one message. */
    public static Response overGrpc(Message response) {
        return overGrpc(GrpcMessages.encode(response));
    }

    /** A gRPC response with one message that is already encoded, including its header. */
    public static Response overGrpc(byte[] response) {
        return new Response(200, Map.of(), GrpcMessages.MEDIA_TYPE, new Body.Whole(response, OK));
    }

    /** A gRPC response that is produced part by part. It may hold one message or several. */
    public static Response overGrpc(Body.Parts parts, Executor executor) {
        return new Response(200, Map.of(), GrpcMessages.MEDIA_TYPE, new Body.InParts(parts, executor, OK));
    }

    /**
     * Encodes a response as JSON, unless it is too long: the text needs several times as much memory as the message.
     */
    private Response inJsonIfShort(Message response) {
        if (response.getSerializedSize() > maxJsonBytes) {
            throw EtcdErrors.TOO_LONG_FOR_JSON.exception();
        }
        return inJson(response);
    }

    public static Response inJson(Message response) {
        byte[] line = (GatewayJson.text(response) + "\n").getBytes(StandardCharsets.UTF_8);
        return new Response(200, Map.of(), Json.MEDIA_TYPE, line);
    }

    /**
     * Adds a bidirectional streaming method. The gateway serves it as a POST and as a WebSocket.
     *
     * @param call creates the handler of each call
     */
    public <Q extends Message> void addStream(
            Signature signature, Q prototype, BiFunction<Request, MessageStream<Q>, StreamedCall<Q>> call) {
        StreamFormat<Q> lines = new GatewayStreamFormat<>(prototype, false); // has no state
        int maxBytes = GATEWAY_FACTOR * signature.maxBytes();
        MessageStream.Starter<Q> starter = new MessageStream.Starter<>(streams, call);
        addGateway(signature, request -> allowed(signature, request, starter.inJson(request, prototype)));
        addWebSocket(
                signature, request -> lasting(signature, request, starter.overWebSocket(request, lines, maxBytes)));
        addGrpc(signature, 0, request -> {
            if (request.isLeaderless()) { // a watch would stay here, and receive no changes
                throw EtcdErrors.NO_LEADER.exception();
            }
            StreamFormat<Q> format =
                    new GrpcStreamFormat<>(prototype, request.header("grpc-encoding"), signature.maxBytes());
            return lasting(signature, request, starter.overGrpc(request, format));
        });
    }

    /**
     * Admits a stream that stays open for as long as its client likes, if the quota has room. A stream whose messages
     * have all arrived needs no such check: only its watches keep it open, and they have their own quota.
     */
    private static CompletableFuture<Response> lasting(Signature signature, Request request, Response stream) {
        CompletableFuture<Response> allowed = allowed(signature, request, stream);
        boolean renews = signature.isWrite(); // no other stream writes
        if (!request.tryStay(renews ? Stay.Reason.RENEWALS : Stay.Reason.REQUESTED)) {
            throw EtcdErrors.forNextNode(EtcdErrors.TOO_MANY_REQUESTS).exception();
        }
        return allowed;
    }

    private static CompletableFuture<Response> allowed(Signature signature, Request request, Response stream) {
        request.authorization().requireSome(signature.isWrite() ? Access.WRITE_ONLY : Access.READ);
        return CompletableFuture.completedFuture(stream);
    }

    private void addGrpc(Signature signature, int maxBody, Endpoint endpoint) {
        String path = "/" + signature.name();
        all.add(new EtcdMethod(path, signature.rule(), maxBody, signature.isWrite(), false, endpoint));
        metrics.add(path, signature.name());
    }

    private void addGateway(Signature signature, Endpoint endpoint) {
        int maxBody = GATEWAY_FACTOR * signature.maxBytes();
        for (String path : signature.gateway()) {
            all.add(new EtcdMethod(path, signature.rule(), maxBody, signature.isWrite(), false, endpoint));
            metrics.add(path, signature.name());
        }
    }

    private void addWebSocket(Signature signature, Endpoint endpoint) {
        for (String path : signature.gateway()) {
            all.add(new EtcdMethod(path, signature.rule(), 0, signature.isWrite(), true, endpoint));
        }
    }
}
