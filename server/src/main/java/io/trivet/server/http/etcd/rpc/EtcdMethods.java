package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.Message;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.answer.AnswerLimits;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Endpoint;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.statemachine.command.Permission.Access;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/** Collects the methods of etcd's API, each at its address over gRPC and at those of the JSON gateway. */
public final class EtcdMethods {
    private static final Map<String, String> OK = GrpcMessages.trailers(GrpcStatus.OK);

    /** How much longer a message may be as JSON. */
    private static final int GATEWAY_FACTOR = 2;

    /** Answers one message with another, or with a whole {@link Response}. Runs on an I/O thread and must not block. */
    @FunctionalInterface
    public interface Call<Q extends Message, A> {
        CompletableFuture<A> answer(Request request, Q message);
    }

    /**
     * What is to be known of a method before its body is read.
     *
     * @param name as in {@code etcdserverpb.KV/Range}
     * @param gateway the addresses at which it is spoken as JSON
     * @param rule what a token must allow
     * @param isWrite whether it may change data
     * @param maxBytes how long a message of the client may be
     */
    public record Signature(String name, List<String> gateway, Rule rule, boolean isWrite, int maxBytes) {}

    private final AnswerLimits streams;
    private final long maxJsonBytes;
    private final CallMetrics metrics;
    private final BooleanSupplier hasLeader;
    private final List<EtcdMethod> all = new ArrayList<>();

    /**
     * @param streams for calls that last
     * @param hasLeader whether this node knows a leader
     */
    public EtcdMethods(AnswerLimits streams, MemoryBudget memory, CallMetrics metrics, BooleanSupplier hasLeader) {
        this.hasLeader = hasLeader;
        this.maxJsonBytes = memory.largestResultBytes() / 2;
        this.streams = streams;
        this.metrics = metrics;
    }

    public List<EtcdMethod> all() {
        return all;
    }

    /** Adds one that is not counted in the metrics. */
    public void add(EtcdMethod method) {
        all.add(method);
    }

    /** @param prototype of the message that the client sends */
    public <Q extends Message, A extends Message> void add(Signature signature, Q prototype, Call<Q, A> call) {
        add(
                signature,
                prototype,
                (request, message) -> call.answer(request, message).thenApply(EtcdMethods::overGrpc),
                // A write is done, and its answer is short enough.
                (request, message) -> call.answer(request, message)
                        .thenApply(answer -> signature.isWrite() ? inJson(answer) : inJsonIfShort(answer)));
    }

    /**
     * Adds one that makes its answers itself.
     *
     * @param overGrpc answers a message over gRPC
     * @param inJson the same where the API is spoken as JSON
     */
    public <Q extends Message> void add(
            Signature signature, Q prototype, Call<Q, Response> overGrpc, Call<Q, Response> inJson) {
        addGateway(signature, request -> {
            Q message = GatewayJson.message(request.body(), prototype);
            requireLeader(request, message);
            return inJson.answer(request, message);
        });
        addGrpc(signature, prototype, overGrpc);
    }

    /** Adds one that is spoken over gRPC alone. */
    public <Q extends Message> void addGrpc(Signature signature, Q prototype, Call<Q, Response> overGrpc) {
        int maxBytes = signature.maxBytes();
        addGrpc(signature, maxBytes + GrpcMessages.HEADER_BYTES, request -> {
            Q message = GrpcMessages.decode(request.body(), prototype, request.header("grpc-encoding"), maxBytes);
            requireLeader(request, message);
            return overGrpc.answer(request.withTimeout(GrpcTimeout.of(request)), message);
        });
    }

    /** A call that needs a leader anyway may wait for an election, unless this node is cut off. */
    private void requireLeader(Request request, Message message) {
        boolean isRefused = LeaderNeed.isImplied(message)
                ? request.isLeaderless()
                : LeaderNeed.isStated(request) && (request.isLeaderless() || !hasLeader.getAsBoolean());
        if (isRefused) {
            throw EtcdErrors.NO_LEADER.exception();
        }
    }

    /** An answer over gRPC that is one message. */
    public static Response overGrpc(Message answer) {
        return overGrpc(GrpcMessages.encode(answer));
    }

    /** The same for a message that is encoded, with its header. */
    public static Response overGrpc(byte[] answer) {
        return new Response(200, Map.of(), GrpcMessages.MEDIA_TYPE, new Body.Whole(answer, OK));
    }

    /** One that is made part by part: of one message, or of several. */
    public static Response overGrpc(Body.Parts parts, Executor executor) {
        return new Response(200, Map.of(), GrpcMessages.MEDIA_TYPE, new Body.InParts(parts, executor, OK));
    }

    /** An answer as JSON. The text takes several times as much memory as the message. */
    private Response inJsonIfShort(Message answer) {
        if (answer.getSerializedSize() > maxJsonBytes) {
            throw EtcdErrors.TOO_LONG_FOR_JSON.exception();
        }
        return inJson(answer);
    }

    public static Response inJson(Message answer) {
        byte[] line = (GatewayJson.text(answer) + "\n").getBytes(StandardCharsets.UTF_8);
        return new Response(200, Map.of(), Json.MEDIA_TYPE, line);
    }

    /**
     * Adds one in which messages go both ways for as long as it lasts. The gateway has it as a POST and as a WebSocket.
     *
     * @param call begins it
     */
    public <Q extends Message> void addStream(
            Signature signature, Q prototype, BiFunction<Request, MessageStream<Q>, StreamedCall<Q>> call) {
        StreamFormat<Q> lines = GatewayStreamFormat.overWebSocket(prototype); // has no state
        int maxBytes = GATEWAY_FACTOR * signature.maxBytes();
        MessageStream.Starter<Q> starter = new MessageStream.Starter<>(streams, call);
        addGateway(signature, request -> allowed(signature, request, starter.inJson(request, prototype)));
        addWebSocket(
                signature, request -> lasting(signature, request, starter.overWebSocket(request, lines, maxBytes)));
        addGrpc(signature, 0, request -> {
            if (request.isLeaderless()) { // a watch would stay here, and hear nothing
                throw EtcdErrors.NO_LEADER.exception();
            }
            StreamFormat<Q> format =
                    new GrpcStreamFormat<>(prototype, request.header("grpc-encoding"), signature.maxBytes());
            return lasting(signature, request, starter.overGrpc(request, format));
        });
    }

    /** For a stream that lasts for as long as its client likes. One whose messages have all come lasts only by its watches, which have their quota. */
    private static CompletableFuture<Response> lasting(Signature signature, Request request, Response stream) {
        CompletableFuture<Response> allowed = allowed(signature, request, stream);
        if (!request.tryStay()) {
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
        all.add(new EtcdMethod(path, signature.rule(), maxBody, signature.isWrite(), endpoint));
        metrics.add(path, signature.name());
    }

    private void addGateway(Signature signature, Endpoint endpoint) {
        int maxBody = GATEWAY_FACTOR * signature.maxBytes();
        for (String path : signature.gateway()) {
            all.add(new EtcdMethod(path, signature.rule(), maxBody, signature.isWrite(), endpoint));
            metrics.add(path, signature.name());
        }
    }

    private void addWebSocket(Signature signature, Endpoint endpoint) {
        for (String path : signature.gateway()) {
            all.add(new EtcdMethod(path, signature.rule(), 0, signature.isWrite(), true, endpoint));
        }
    }
}
