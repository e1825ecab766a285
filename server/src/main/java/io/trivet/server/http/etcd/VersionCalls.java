package io.trivet.server.http.etcd;

import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import java.util.concurrent.CompletableFuture;

/** {@code /version}, by which etcd's clients decide which features they may use. */
public final class VersionCalls {
    /**
     * The etcd version that Trivet reports. Clients use the features of this version, and nothing newer. It is the
     * oldest that kubeadm accepts. The API server wants 3.5.13 to serve lists from its cache, as watches report their
     * progress correctly from that version on. It checks no version for RangeStream, which it simply tries.
     */
    static final String VERSION = "3.5.24";

    /** The version that is reported for the cluster and for its storage. */
    static final String CLUSTER_VERSION = "3.5.0";

    private VersionCalls() {}

    public static CompletableFuture<Response> version(Request request) {
        return CompletableFuture.completedFuture(
                Response.json(Json.object().put("etcdserver", VERSION).put("etcdcluster", CLUSTER_VERSION)));
    }
}
