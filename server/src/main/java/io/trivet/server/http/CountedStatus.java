package io.trivet.server.http;

import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.http.etcd.EtcdApi;
import io.trivet.server.http.etcd.rpc.CallMetrics;
import io.trivet.server.http.etcd.rpc.GrpcTimeout;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.ShortTimeouts;
import io.trivet.server.service.WaitingClient;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides the status with which a request is counted. Alerts take 503 and 504 for failures of the cluster, so a request that has failed only
 * because its client gave up is counted as {@link #GAVE_UP}. Its response stays as it is. Thread-safe.
 */
final class CountedStatus {
    /** Only counted, never sent. */
    static final int GAVE_UP = 499;

    private static final AttachmentKey<Integer> OF_FAILURE = AttachmentKey.create(Integer.class);

    private final Limits limits;

    /** Null while the node starts. */
    private volatile @Nullable ShortTimeouts timeouts;

    CountedStatus(Limits limits) {
        this.limits = limits;
    }

    void use(ShortTimeouts ofNode) {
        timeouts = ofNode;
    }

    /** The status of a request that has ended. */
    static int of(HttpServerExchange exchange) {
        Integer status = exchange.getAttachment(OF_FAILURE);
        return status == null ? asInOwnApi(exchange, exchange.getStatusCode()) : status;
    }

    /** The status that Trivet's own API has for a response that is sent with this one. */
    static int asInOwnApi(HttpServerExchange exchange, int sent) {
        Integer refusal = exchange.getAttachment(EtcdApi.REFUSAL);
        return refusal == null ? sent : refusal;
    }

    /**
     * Must be called before the response to a failed request is sent.
     *
     * @param taken since the request's head arrived
     */
    void failed(HttpServerExchange exchange, Throwable failure, Response response, Duration taken) {
        int status = asInOwnApi(exchange, response.status());
        boolean mayBeForLackOfTime = status == 503 || status == 504 || ErrorResponses.isOverload(failure);
        if (WaitingClient.isDeparture(failure) || (mayBeForLackOfTime && isCutShort(exchange, taken))) {
            status = GAVE_UP;
            CallMetrics.cancelled(exchange);
        }
        exchange.putAttachment(OF_FAILURE, status);
    }

    private boolean isCutShort(HttpServerExchange exchange, Duration taken) {
        ShortTimeouts rule = timeouts;
        if (rule == null) {
            return false;
        }
        Flow flow = Flow.of(exchange);
        Duration timeout = flow.deadline();
        if (timeout == null) {
            timeout = GrpcTimeout.parse(exchange.getRequestHeaders().getFirst(GrpcTimeout.HEADER), limits);
        }
        return (timeout != null && rule.hasCutShort(timeout, taken))
                || (flow.hasLeft() && rule.hasCutShort(taken, taken));
    }
}
