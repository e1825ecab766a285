package io.trivet.server.raft.jraft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClosurePoolTest {
    private static final String GROUP = "closure-pool-test";

    private final CompletableFuture<Boolean> snapshotDone = new CompletableFuture<>();

    @Test
    void when_moreNodesStopAtOnceThanThereAreCores_then_theClosureThatTheyAwaitRuns() {
        JRaftGlobals.prepareGroup(GROUP);
        try {
            stopTogether(Runtime.getRuntime().availableProcessors() + 1);
        } finally {
            snapshotDone.complete(false);
        }
    }

    /** Each node submits a task that waits for its snapshot, as {@code NodeImpl.shutdown} does. */
    private void stopTogether(int nodes) {
        if (nodes == 0) {
            assertDoesNotThrow(() -> ThreadPoolsFactory.runInThread(GROUP, () -> snapshotDone.complete(true))
                    .get(20, TimeUnit.SECONDS));
            return;
        }
        JRaftGlobals.stopNode(GROUP, () -> {
            var _ = ThreadPoolsFactory.runInThread(GROUP, snapshotDone::join);
            stopTogether(nodes - 1);
        });
    }
}
