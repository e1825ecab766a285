package io.trivet.server.raft.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.error.RaftError;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** How JRaft's reports on a read-index round reach the caller. */
class JRaftNodeTest {
    private final List<ReadIndexClosure> asked = new ArrayList<>();
    private final List<Boolean> results = new ArrayList<>();

    private CompletableFuture<Boolean> confirm(Consumer<ReadIndexClosure> readIndex) {
        Node node = (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(), new Class<?>[] {Node.class}, (proxy, method, arguments) -> {
                    readIndex.accept((ReadIndexClosure) arguments[1]);
                    return null;
                });
        CompletableFuture<Boolean> confirmed = JRaftNode.confirmLeadership(node);
        confirmed.thenAccept(results::add);
        return confirmed;
    }

    /** Past the closure's own guard against a second call. */
    private void report(Status status) {
        asked.get(0).run(status, 1, new byte[0]);
    }

    @Test
    void when_jraftSucceeds_then_leadershipIsConfirmed() {
        confirm(asked::add);
        assertEquals(List.of(), results);
        report(Status.OK());
        assertEquals(List.of(true), results);
    }

    @Test
    void when_jraftReportsAFailureTwice_then_roundReportsOnce() {
        CompletableFuture<Boolean> confirmed = confirm(asked::add);
        report(new Status(RaftError.EAGAIN, "nothing committed in this term"));
        report(new Status(RaftError.ETIMEDOUT, "read-index request timeout"));
        assertEquals(List.of(false), results);
        report(Status.OK());
        assertEquals(false, confirmed.getNow(true), "the first report counts");
    }

    @Test
    void when_jraftIsStopping_then_leadershipIsNotConfirmed() {
        confirm(closure -> {
            throw new IllegalStateException("Node is shutting down");
        });
        assertEquals(List.of(false), results);
    }
}
