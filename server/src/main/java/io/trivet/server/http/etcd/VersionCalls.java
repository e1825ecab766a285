package io.trivet.server.http.etcd;

import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import java.util.concurrent.CompletableFuture;

/** {@code /version}, by which etcd's clients decide what they may ask. */
public final class VersionCalls {
    /**
     * Clients use what this version of etcd can do, and nothing newer. It is the oldest that kubeadm accepts. The API server wants 3.5.13 to
     * serve lists from its cache, as watches tell their progress correctly from then on. It asks no version for RangeStream, which it tries.
     */
    static final String VERSION = "3.5.24";

    /** Of the cluster, and of its storage. */
    static final String CLUSTER_VERSION = "3.5.0";

    private VersionCalls() {}

    public static CompletableFuture<Response> version(Request request) {
        return CompletableFuture.completedFuture(
                Response.json(Json.object().put("etcdserver", VERSION).put("etcdcluster", CLUSTER_VERSION)));
    }
}
