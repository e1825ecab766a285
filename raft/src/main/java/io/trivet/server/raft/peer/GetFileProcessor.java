package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Sends a part of a snapshot, of the length that was asked for. JRaft's own processor sends a full buffer even when
 * less was asked for. Over a slow link that delays heartbeats until the member seems dead.
 */
final class GetFileProcessor extends GetFileRequestProcessor {
    private final Predicate<GetFileRequest> maySend;

    GetFileProcessor(Executor executor, Predicate<GetFileRequest> maySend) {
        super(executor);
        this.maySend = maySend;
    }

    @Override
    public Message processRequest(GetFileRequest request, RpcRequestClosure done) {
        if (!maySend.test(request)) {
            return RaftGuards.refusal("this node's copy of the file cannot be used");
        }
        Message response = super.processRequest(request, done);
        return response instanceof GetFileResponse part && part.getData().size() > request.getCount()
                ? shortened(part, (int) request.getCount())
                : response;
    }

    private static GetFileResponse shortened(GetFileResponse part, int bytes) {
        return part.toBuilder()
                .setData(part.getData().substring(0, bytes))
                .setReadSize(bytes)
                .setEof(false)
                .build();
    }
}
