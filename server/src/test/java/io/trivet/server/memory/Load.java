package io.trivet.server.memory;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.trivet.server.http.etcd.rpc.GatewayJson;
import io.trivet.server.memory.Client.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * A request that is as large as allowed in some dimension. In its target and body, {@link #NUMBER} stands for a
 * number that differs from request to request.
 *
 * @param route the method and the path, as in the node's routes
 * @param dimension what is large; empty if the route allows nothing large
 * @param requests creates the request with a number
 * @param shared the memory that these requests may fill together without a reservation, as the budget sets it aside
 */
record Load(String route, String dimension, IntFunction<Request> requests, Outcome outcome, long shared) {
    /** Stands for the method of a WebSocket's route. */
    static final String WEB_SOCKET = "WS";

    static final String GRPC = "application/grpc";
    static final String NUMBER = "######";

    private static final Map<String, String> TOKEN = Map.of("authorization", "Bearer " + Meter.ROOT_TOKEN);

    /** What a single such request gets. A load that is refused by mistake would measure nothing. */
    enum Outcome {
        SERVED,
        REFUSED,
        /** It waits, or nothing is known of it. */
        WAITS
    }

    /** A request without parameters or a body. */
    static Load http(String route) {
        return http(route, route.substring(route.indexOf(' ') + 1));
    }

    static Load http(String route, String target) {
        return http(route, target, "");
    }

    /** @param body an apostrophe stands for a quotation mark */
    static Load http(String route, String target, String body) {
        String method = route.substring(0, route.indexOf(' '));
        IntFunction<Request> requests = number ->
                new Request(method, numbered(target, number), TOKEN, numbered(body.replace('\'', '"'), number), false);
        return new Load(route, "", requests, Outcome.SERVED, 0);
    }

    /**
     * A call of etcd's API, at each of its paths.
     *
     * @param paths the gRPC path, and those of the gateway, separated by spaces
     * @param text the message in protobuf's text format
     */
    static List<Load> etcd(String paths, Message type, String text) {
        List<Load> loads = new ArrayList<>();
        for (String path : paths.split(" ", -1)) {
            loads.add(etcd("POST", path, number -> List.of(message(type, text, number)), false));
        }
        return loads;
    }

    /** A stream of etcd's API that repeats a message: over gRPC, in the body of a POST, and over a WebSocket. */
    static List<Load> stream(String grpc, String gateway, Message type, String text, int count) {
        IntFunction<List<Message>> messages = number -> {
            List<Message> all = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                all.add(message(type, text, number * count + i));
            }
            return all;
        };
        return List.of(
                etcd("POST", grpc, messages, true),
                etcd("POST", gateway, messages, false),
                etcd(WEB_SOCKET, gateway, messages, true));
    }

    private static Load etcd(String method, String path, IntFunction<List<Message>> messages, boolean staysOpen) {
        boolean isGrpc = !path.startsWith("/v3/");
        IntFunction<Request> requests = number -> {
            StringBuilder body = new StringBuilder();
            for (Message message : messages.apply(number)) {
                String encoded = isGrpc ? overGrpc(message) : GatewayJson.text(message);
                body.append(method.equals(WEB_SOCKET) ? Http1Client.frame(encoded) : encoded);
            }
            return new Request(method, path, TOKEN, body.toString(), staysOpen);
        };
        Load load = new Load(method + " " + path, "", requests, Outcome.SERVED, 0);
        return isGrpc ? load.header("content-type", GRPC) : load;
    }

    static Message message(Message type, String text, int number) {
        try {
            Message.Builder message = type.newBuilderForType();
            TextFormat.merge(numbered(text, number), message);
            return message.build();
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static String overGrpc(Message message) {
        byte[] bytes = message.toByteArray();
        ByteBuffer framed = ByteBuffer.allocate(5 + bytes.length).put((byte) 0).putInt(bytes.length);
        return new String(framed.put(bytes).array(), StandardCharsets.ISO_8859_1);
    }

    private static String numbered(String text, int number) {
        return text.replace(NUMBER, String.valueOf(100_000 + number % 900_000));
    }

    /** Takes its requests from several loads in turn. */
    static Load mixed(String name, List<Load> loads) {
        return new Load(name, "", number -> loads.get(number % loads.size()).request(number), Outcome.WAITS, 0);
    }

    Request request(int number) {
        return requests.apply(number);
    }

    Load large(String what) {
        return new Load(route, what, requests, outcome, shared);
    }

    Load refused() {
        return new Load(route, dimension, requests, Outcome.REFUSED, shared);
    }

    Load waiting() {
        return new Load(route, dimension, requests, Outcome.WAITS, shared);
    }

    Load sharing(long bytes) {
        return new Load(route, dimension, requests, outcome, bytes);
    }

    Load header(String name, String value) {
        return headers(Map.of(name, value));
    }

    Load headers(Map<String, String> more) {
        return with(request -> {
            Map<String, String> headers = new HashMap<>(request.headers());
            headers.putAll(more);
            return new Request(request.method(), request.target(), headers, request.body(), request.staysOpen());
        });
    }

    private Load with(UnaryOperator<Request> change) {
        return new Load(route, dimension, number -> change.apply(request(number)), outcome, shared);
    }

    boolean isLarge() {
        return !dimension.isEmpty();
    }

    boolean isGrpc() {
        return route.matches("POST /[^/]*\\.[^/]*/.*");
    }

    boolean isWebSocket() {
        return route.startsWith(WEB_SOCKET);
    }

    @Override
    public String toString() {
        return dimension.isEmpty() ? route : route + ", " + dimension;
    }
}
