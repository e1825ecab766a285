package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.alipay.sofa.jraft.rpc.RpcServer;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.peer.PeerCodec;
import io.trivet.server.raft.peer.PeerRequest;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.peer.TestMembers;
import io.trivet.server.raft.read.ReadBarrier.Result;
import io.trivet.server.raft.storage.CommitIndexAdvancer;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower's question over a real connection; the leader is played. */
class FollowerRoundTest {
    private static final TermConfirmation OWN = new TermConfirmation("a", 3);
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Duration SHORT = Duration.ofMillis(200);

    private final AtomicLong applied = new AtomicLong(4);
    private final AppliedWaiters appliedIndexes = new AppliedWaiters(SystemScheduler.INSTANCE, "index", applied::get);
    private final CompletableFuture<PeerResponse> answer = new CompletableFuture<>();
    private final BlockingQueue<PeerRequest> questions = new LinkedBlockingQueue<>();
    private final BlockingQueue<Result> results = new LinkedBlockingQueue<>();
    private final TestMembers members = new TestMembers();
    private volatile long matchedTerm = OWN.term();
    private Store store;
    private Members known;
    private Address leader;
    private RpcServer server;

    @BeforeEach
    void serve(@TempDir Path folder) throws Exception {
        leader = TestMembers.freeAddress();
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        known = PlayedLeader.formedWith(List.of(leader), store);
        server = members.serve(leader, question -> {
            questions.add(question);
            return answer;
        });
    }

    @AfterEach
    void disconnect() {
        members.close();
        store.close();
    }

    private void start(Duration timeout) {
        new FollowerRound(
                        new PlayedLeader(OWN.term(), 0).confirmations,
                        known,
                        members.transport,
                        new CommitIndexAdvancer(),
                        appliedIndexes,
                        applied::get,
                        term -> term == matchedTerm,
                        () -> Deadline.after(timeout, QueueTimeout.of(LONG), SystemScheduler.INSTANCE))
                .start(leader, results::add);
    }

    private Result result() throws InterruptedException {
        return results.poll(30, TimeUnit.SECONDS);
    }

    private void tell(long index) {
        answer.complete(PeerResponse.ok(PeerCodec.encode(new ReadIndex(index, 1))));
    }

    @Test
    void when_storeIsAsFarAsTheLeader_then_roundIsConfirmed() throws Exception {
        start(LONG);
        PeerRequest question = questions.poll(30, TimeUnit.SECONDS);
        assertEquals(PeerRequest.Kind.READ_INDEX, question.kind());
        assertEquals(OWN, PeerCodec.decodeConfirmation(question.body()));
        assertNull(results.poll(), "the leader's round is under way");
        tell(4);
        assertEquals(Result.CONFIRMED, result());
    }

    @Test
    void when_theLogIsNotKnownToMatchThisLeaders_then_noRoundIsConfirmedUntilItIs() throws InterruptedException {
        matchedTerm = OWN.term() - 1;
        tell(4);
        start(LONG);
        assertEquals(Result.RETRY, result());

        matchedTerm = OWN.term();
        start(LONG);
        assertEquals(Result.CONFIRMED, result());
    }

    @Test
    void when_storeHadMoreThanTheLeaderHasCommitted_then_roundIsRetried() throws InterruptedException {
        tell(3);
        start(LONG);
        assertEquals(Result.RETRY, result());
    }

    @Test
    void when_storeIsBehind_then_roundWaitsForIt() throws InterruptedException {
        tell(6);
        start(LONG);
        assertNull(results.poll(300, TimeUnit.MILLISECONDS));
        applied.set(5);
        appliedIndexes.wake();
        assertNull(results.poll(50, TimeUnit.MILLISECONDS));
        applied.set(7);
        appliedIndexes.wake();
        assertEquals(Result.CONFIRMED, result());
    }

    @Test
    void when_storeNeedsLongerThanTheTimeoutToCatchUp_then_roundIsConfirmed() throws InterruptedException {
        tell(64);
        start(Duration.ofSeconds(2));
        while (applied.get() < 64) {
            assertNull(results.poll(50, TimeUnit.MILLISECONDS));
            applied.incrementAndGet();
            appliedIndexes.wake();
        }
        assertEquals(Result.CONFIRMED, result());
    }

    @Test
    void when_storeStaysBehind_then_roundIsRetried() throws InterruptedException {
        tell(6);
        start(SHORT);
        assertEquals(Result.RETRY, result());
    }

    @Test
    void when_askedNodeDoesNotLead_then_roundIsRetried() throws InterruptedException {
        answer.completeExceptionally(FailureException.noLeader("n1 does not lead"));
        start(LONG);
        assertEquals(Result.RETRY, result());
    }

    @Test
    void when_askedNodeIsOfAnotherCluster_then_roundIsRetried() throws InterruptedException {
        answer.complete(PeerResponse.refused("this node belongs to another cluster"));
        start(LONG);
        assertEquals(Result.RETRY, result());
    }

    @Test
    void when_nobodyAnswers_then_roundIsRetried() throws InterruptedException {
        start(SHORT);
        assertEquals(Result.RETRY, result());
    }

    @Test
    void when_leaderIsGone_then_roundIsRetried() throws InterruptedException {
        start(LONG);
        tell(4);
        assertEquals(Result.CONFIRMED, result());
        server.shutdown();
        Result result = Result.CONFIRMED;
        for (int i = 0; i < 1000 && result == Result.CONFIRMED; i++) {
            start(LONG); // its connections are closed a little later than it stops to listen
            result = result();
        }
        assertEquals(Result.RETRY, result);
    }
}
