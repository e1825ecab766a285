package io.trivet.server.http.etcd.rpc;

import com.google.common.base.CaseFormat;
import io.micrometer.core.instrument.Counter;
import io.trivet.server.http.connection.RequestEnd;
import io.trivet.server.metrics.Metrics;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Counts the calls of etcd's API by method and code, with the names and labels that etcd has. Calls through the gateway
 * count too. Thread-safe.
 */
public final class CallMetrics {
    private static final AttachmentKey<String> CODE = AttachmentKey.create(String.class);

    private static final String UNARY = "unary";

    /** The type of each method that is not unary. */
    private static final Map<String, String> STREAMS = Map.of(
            "etcdserverpb.Watch/Watch", "bidi_stream",
            "etcdserverpb.Maintenance/Snapshot", "server_stream",
            "etcdserverpb.Lease/LeaseKeepAlive", "bidi_stream",
            "etcdserverpb.KV/RangeStream", "server_stream",
            "v3electionpb.Election/Observe", "server_stream");

    private static final String OK = "OK";
    private static final String CANCELED = "Canceled";

    private final Metrics metrics;
    private final Map<String, Method> byPath = new ConcurrentHashMap<>();

    public CallMetrics(Metrics metrics) {
        this.metrics = metrics;
    }

    /**
     * Counts the calls at a path from now on.
     *
     * @param name as in {@code etcdserverpb.KV/Range}
     */
    void add(String path, String name) {
        byPath.put(path, new Method(name));
    }

    /** Must be called when a request has arrived. Ignores requests of other APIs. */
    public void begins(HttpServerExchange exchange, String path) {
        Method method = byPath.get(path);
        if (method != null) {
            method.started.increment();
            RequestEnd.then(exchange, () -> method.handled(code(exchange)).increment());
        }
    }

    /** Must be called when a call fails, and when this node closes a stream. */
    public static void endsWith(HttpServerExchange exchange, GrpcStatus status) {
        exchange.putAttachment(CODE, label(status.code()));
    }

    /** Counts a call as cancelled by its client, unless {@link #endsWith} follows. A stream begins that way. */
    public static void cancelled(HttpServerExchange exchange) {
        exchange.putAttachment(CODE, CANCELED);
    }

    private static String code(HttpServerExchange exchange) {
        String code = exchange.getAttachment(CODE);
        if (code != null) {
            return code;
        }
        return exchange.getStatusCode() == 200 ? OK : CANCELED; // the client disconnected before the response
    }

    /** The name of a code as Go spells it, such as {@code OutOfRange}. */
    private static String label(GrpcStatus.Code code) {
        return code == GrpcStatus.Code.OK ? OK : CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, code.name());
    }

    private final class Method {
        private final List<String> labels;
        private final Counter started;
        private final Map<String, Counter> handled = new ConcurrentHashMap<>();

        Method(String name) {
            String[] parts = name.split("/", -1);
            labels = List.of(
                    "grpc_type", STREAMS.getOrDefault(name, UNARY), "grpc_service", parts[0], "grpc_method", parts[1]);
            started = metrics.counter(
                    "grpc.server.started", "Calls of etcd's API that have begun", labels.toArray(String[]::new));
            handled(OK); // dashboards subtract it from the started calls, and show nothing while it is missing
        }

        Counter handled(String code) {
            return handled.computeIfAbsent(
                    code,
                    first -> metrics.counter(
                            "grpc.server.handled",
                            "Calls of etcd's API that have ended",
                            Stream.concat(labels.stream(), Stream.of("grpc_code", code))
                                    .toArray(String[]::new)));
        }
    }
}
