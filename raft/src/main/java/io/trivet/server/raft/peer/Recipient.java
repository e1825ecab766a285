package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The node at the other end of one connection, if it asks for data. Only the first request of each attempt at a repair
 * names its instance, so the connection keeps that. It is checked again at each request: a transfer is aborted when its
 * recipient is removed. Used by the connection's I/O thread.
 */
final class Recipient {
    private @Nullable String instance;

    /** @param mayHaveData whether the node with a given instance may fetch data */
    boolean isRefused(Object request, Predicate<String> mayHaveData) {
        if (request instanceof PeerRequest asked && asked.kind().isOfRepair()) {
            if (asked.kind() == PeerRequest.Kind.REPORT_FOR_REPAIR) {
                instance = new String(asked.body(), StandardCharsets.UTF_8);
            }
            return instance == null || !mayHaveData.test(instance);
        }
        // A follower names no instance. It needs the ID of an offered snapshot, which the leader sends only to members.
        return request instanceof GetFileRequest && instance != null && !mayHaveData.test(instance);
    }
}
