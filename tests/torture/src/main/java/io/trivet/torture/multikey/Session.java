package io.trivet.torture.multikey;

import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.history.History;
import io.trivet.torture.multikey.Call.Action;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One client's current node, and the responses that it has received so far. */
public final class Session {

    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(20);

    private static final Set<Integer> RETRYABLE_STATUSES = Set.of(0, 503, 504, 507);

    private final int process;
    private final List<Node> nodes;
    private final Queue<Call> calls;
    private final History complaints;
    private int node;
    private Duration timeout = Duration.ofSeconds(3);
    private long seenRevision;
    private long earlierRevision;

    /**
     * @param process the client's number, which no other client has
     * @param calls receives the calls that got a response
     * @param complaints receives the responses that no server may send
     */
    public Session(int process, List<Node> nodes, Queue<Call> calls, History complaints) {
        this.process = process;
        this.nodes = nodes;
        this.calls = calls;
        this.complaints = complaints;
    }

    public int process() {
        return process;
    }

    /** Sets the node and the timeout of the next calls. */
    public void use(int number, Duration newTimeout) {
        node = number;
        timeout = newTimeout;
    }

    public Duration timeout() {
        return timeout;
    }

    public Node node() {
        return nodes.get(node);
    }

    Node otherNode() {
        return nodes.get((node + 1) % nodes.size());
    }

    void changeNode() {
        node = (node + 1) % nodes.size();
    }

    /** The newest revision that a response has shown. */
    long seenRevision() {
        return seenRevision;
    }

    /** A revision that an earlier response has shown; 0 if there is none. */
    long earlierRevision() {
        return earlierRevision;
    }

    /**
     * Sends a call to one node after the other, until it gets a definite response. The call must have an idempotency
     * key.
     */
    public Reply retryUntilResponse(Function<KvClient, CompletableFuture<Reply>> call) {
        Reply reply = call.apply(node().client()).join();
        while (isRetryable(reply)) {
            Poll.pause(PAUSE_AFTER_FAILURE);
            changeNode();
            reply = call.apply(node().client()).join();
        }
        return reply;
    }

    /** Whether the call must be retried. */
    static boolean isRetryable(Reply reply) {
        return RETRYABLE_STATUSES.contains(reply.status());
    }

    /** Whether a call has succeeded. A refusal is recorded as a complaint, as no node may refuse these calls. */
    boolean isExpected(Reply.Response response) {
        if (!response.ok() && !isRetryable(response)) {
            complain("a call on several keys was refused", response + " " + response.text());
        }
        return response.ok();
    }

    /** Whether a response rightly says that this revision is compacted. */
    boolean isCompacted(Reply reply, long revision) {
        return reply.status() == 410 && complaints.mayBeCompacted(revision);
    }

    public void complain(String kind, String response) {
        complaints.complain(kind, response);
    }

    /** Records a response that has just arrived. */
    public Call recordResponse(Node by, Action action, long revision, long start) {
        Call call = new Call(process, by.name(), action, revision, start, System.nanoTime());
        calls.add(call);
        earlierRevision = seenRevision;
        seenRevision = Math.max(seenRevision, revision);
        return call;
    }
}
