package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.NodeRequestProcessor;
import com.google.protobuf.Message;
import io.trivet.server.concurrent.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Handles entries and heartbeats on the I/O thread that has received them. Usually JRaft only queues entries there, for
 * the thread that writes the log. In an election it stores the term, or waits for a thread that does. Another thread
 * handles these messages, so that this node still reports its status while its disk hangs.
 *
 * <p>JRaft's own processor wakes another thread for each message, and keeps the responses in the order of the requests.
 * Here each response names its request, and the leader's {@code Replicator} puts them in order.
 */
final class AppendEntriesProcessor extends NodeRequestProcessor<AppendEntriesRequest> {

    /** The most messages that may wait for the disk: more than a leader has in flight. */
    private static final int MAX_WAITING = 32;

    private final RaftGuards guards;
    private final Executor mayBlock;
    private final AtomicInteger waiting = new AtomicInteger();

    /** @param mayBlock a single thread, which may wait for the disk */
    AppendEntriesProcessor(RaftGuards guards, Executor mayBlock) {
        super(Runnable::run, AppendEntriesResponse.getDefaultInstance());
        this.guards = guards;
        this.mayBlock = mayBlock;
    }

    /** No message overtakes one that waits. */
    @Override
    public void handleRequest(RpcContext context, AppendEntriesRequest request) {
        if (waiting.get() == 0 && !guards.waitsForDisk().test(request.getTerm())) {
            super.handleRequest(context, request);
        } else if (waiting.get() >= MAX_WAITING) {
            context.sendResponse(RaftGuards.refusal("this node waits for its disk"));
        } else {
            waiting.incrementAndGet();
            Threads.execute(mayBlock, () -> {
                try {
                    super.handleRequest(context, request);
                } finally {
                    waiting.decrementAndGet();
                }
            });
        }
    }

    @Override
    protected Message processRequest0(RaftServerService node, AppendEntriesRequest request, RpcRequestClosure done) {
        return guards.entries().test(request)
                ? node.handleAppendEntriesRequest(request, done)
                : RaftGuards.refusal("this node has applied other entries");
    }

    @Override
    protected String getPeerId(AppendEntriesRequest request) {
        return request.getPeerId();
    }

    @Override
    protected String getGroupId(AppendEntriesRequest request) {
        return request.getGroupId();
    }

    @Override
    public String interest() {
        return AppendEntriesRequest.class.getName();
    }
}
