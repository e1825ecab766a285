package io.trivet.server.http.v1;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.raft.join.FormingOrder;
import io.trivet.server.raft.join.FormingOrder.Outcome;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Receives the order to form a cluster. It is served from the start of a node, and waits for nothing. */
public final class InitHandler {
    public static final String PATH = "/v1/cluster/init";

    private final NodeConfig config;
    private final FormingOrder order;
    private final Supplier<String> waitsFor;

    /** @param waitsFor what the node is doing while it starts */
    public InitHandler(NodeConfig config, FormingOrder order, Supplier<String> waitsFor) {
        this.config = config;
        this.order = order;
        this.waitsFor = waitsFor;
    }

    public CompletableFuture<Response> init(Request request) {
        Outcome outcome = config.isObserver() ? order.outcome() : order.give();
        if (outcome != Outcome.PENDING) {
            return CompletableFuture.completedFuture(Response.json(
                    Json.object().put("cluster_id", config.clusterId()).put("formed", outcome == Outcome.FORMED)));
        }
        if (config.isObserver()) { // the voters need not list it, and it cannot tell whether they followed its order
            throw ErrorResponses.starting("is an observer; only a voter can form the cluster");
        }
        return CompletableFuture.completedFuture(
                Response.json(202, Map.of(), Json.object().put("detail", config.nodeId() + " " + waitsFor.get())));
    }
}
