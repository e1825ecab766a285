package io.trivet.server.http.etcd;

import io.trivet.server.auth.Authenticator;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.http.access.ClientWrites;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.connection.LeaderlessCall;
import io.trivet.server.http.etcd.rpc.CallMetrics;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.GrpcStatus;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.ErrorFormat;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.ProblemException;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.migration.MigrationCalls;
import io.trivet.server.http.migration.SnapshotCall;
import io.trivet.server.http.websocket.WebSocketHandshake;
import io.trivet.server.service.ClusterService;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** etcd's API on one screen. */
public final class EtcdApi {
    /**
     * The HTTP status that says how a request was refused, where the response has a different one: over gRPC it is
     * always 200.
     */
    public static final AttachmentKey<Integer> REFUSAL = AttachmentKey.create(Integer.class);

    /** The metadata that marks a call of {@code trivet migrate}. */
    public static final String MIGRATOR = "trivet-migrator";

    /** The headers that may have the token, by priority. The gateway's prefix marks a header as gRPC metadata. */
    private static final List<HttpString> TOKEN_HEADERS = List.of(
            new HttpString("token"),
            new HttpString("Grpc-Metadata-Token"),
            Headers.AUTHORIZATION,
            new HttpString("Grpc-Metadata-Authorization"));

    private static final String BEARER = "Bearer ";
    private static final String GATEWAY = "/v3/";
    private static final String OLD_GATEWAY = "/v3beta/";

    private static final int LATE = 408;

    /** The bytes allowed in a message in addition to its keys and values. */
    static final int REST = 4096;

    private EtcdApi() {}

    /** The limit for a message that has a key range, and no value. */
    static int rangeBytes(NodeConfig.Limits limits) {
        return 2 * limits.maxKeyBytes() + REST;
    }

    public static void addTo(EtcdMethods methods, Services services, Authenticator authenticator, NodeConfig config) {
        ClusterService cluster = services.cluster();
        EtcdWrites writes = new EtcdWrites(
                new ClientWrites(services.reads(), services.writes(), services.leases()), services.scheduler());
        ResponseHeaders headers = new ResponseHeaders(cluster);
        new KvCalls(services, writes, headers, config).addTo(methods, config.limits());
        WatchCall.addTo(methods, services, headers, config);
        new LeaseCalls(services, writes, headers).addTo(methods);
        KeyQueue queue = new KeyQueue(services, writes);
        new LockCalls(queue, writes, headers).addTo(methods, config.limits());
        new ElectionCalls(queue, services.watches(), headers, config.raft().maxStalenessForEtcdWatches())
                .addTo(methods, config.limits());
        new ClusterCalls(services, headers, config.limits().maxStoreBytes()).addTo(methods);
        new HashCall(services, headers).addTo(methods);
        new SnapshotCall(services, config).addTo(methods);
        new MigrationCalls(services, config).addTo(methods);
        new AuthCalls(services, authenticator, headers).addTo(methods, config.limits());
        MissingCalls.addTo(methods);
    }

    /** Whether a path belongs to etcd's API. gRPC paths begin with the name of a service, which contains a dot. */
    public static boolean has(String path) {
        return path.startsWith(GATEWAY) || path.startsWith(OLD_GATEWAY) || isGrpc(path);
    }

    /** Replaces the gateway's old prefix, which etcd still serves. Returns any other path as it is. */
    public static String withoutAlias(String path) {
        return path.startsWith(OLD_GATEWAY) ? GATEWAY + path.substring(OLD_GATEWAY.length()) : path;
    }

    private static boolean isGrpc(String path) {
        int dot = path.indexOf('.');
        return dot > 0 && dot < path.indexOf('/', 1);
    }

    /** The format in which a request's failures are reported. */
    public static ErrorFormat errors(HttpServerExchange exchange, String path) {
        return (failure, write) -> {
            GrpcStatus status = EtcdErrors.status(failure, credentials(exchange) != null);
            exchange.putAttachment(REFUSAL, isLate(failure) ? LATE : EtcdErrors.httpStatus(status));
            CallMetrics.endsWith(exchange, status);
            if (isGrpc(path)) {
                return status.equals(EtcdErrors.NO_LEADER) && LeaderlessCall.is(exchange)
                        ? new Response(200, Map.of(), null, new Body.Pushed(LeaderlessCall::redirect))
                        : EtcdErrors.grpc(status);
            }
            EtcdErrors.holdInJson(exchange, status);
            return EtcdErrors.json(status);
        };
    }

    /**
     * Whether the client has not sent its message in time. For lack of a better code it receives an overload error,
     * although there was no overload.
     */
    private static boolean isLate(Throwable failure) {
        return failure instanceof ProblemException && ErrorResponses.of(failure).status() == LATE;
    }

    /** The token of a request, in the form that {@code Authorization} has elsewhere; null without one. */
    public static @Nullable String credentials(HttpServerExchange exchange) {
        String header = null;
        for (HttpString name : TOKEN_HEADERS) {
            header = header == null ? exchange.getRequestHeaders().getFirst(name) : header;
        }
        String text = header == null ? WebSocketHandshake.token(exchange) : header;
        return text == null || text.regionMatches(true, 0, BEARER, 0, BEARER.length()) ? text : BEARER + text;
    }
}
