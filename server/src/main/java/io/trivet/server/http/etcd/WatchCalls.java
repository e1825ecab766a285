package io.trivet.server.http.etcd;

import io.trivet.etcd.WatchRequest;
import io.trivet.server.auth.Authorization;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdMethods.Signature;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.watch.Watcher;
import io.trivet.statemachine.command.KeyRange;
import java.time.Duration;
import java.util.List;

/** {@code etcdserverpb.Watch}. */
final class WatchCalls {
    private final Services services;
    private final AnswerHeaders headers;
    private final Duration leaderPatience;

    WatchCalls(Services services, AnswerHeaders headers, Duration leaderPatience) {
        this.services = services;
        this.headers = headers;
        this.leaderPatience = leaderPatience;
    }

    void addTo(EtcdMethods methods, Limits limits) {
        methods.addStream(
                new Signature(
                        "etcdserverpb.Watch/Watch",
                        List.of("/v3/watch"),
                        Rule.IN_HANDLER,
                        false,
                        2 * limits.maxKeyBytes() + EtcdApi.REST),
                WatchRequest.getDefaultInstance(),
                (request, stream) -> new WatchCall(request, services, headers, stream, leaderPatience));
    }

    /**
     * The client of a watch that begins now, and goes on for as long as the client may read its keys.
     *
     * @param isFirst whether its stream has no other watch, with which it would share the connection
     */
    static Watcher watcher(Request request, KeyRange keys, boolean isFirst) {
        Authorization lasting = request.authorization().lasting();
        return new Watcher(() -> lasting.mayStillRead(keys), isFirst && request.ownsConnection());
    }
}
