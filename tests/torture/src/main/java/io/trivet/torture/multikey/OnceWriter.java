package io.trivet.torture.multikey;

import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.multikey.Call.Action;
import io.trivet.torture.multikey.Call.Repeat;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Retries each write until it gets a response, with the same idempotency key, so that it happens once. Some are also
 * sent when there is no need: through two nodes at the same time, or again much later, when another node may lead.
 */
final class OnceWriter {

    private static final int SENT_TWICE = 5;
    private static final int REPEATED_LAST = 50;

    /** How many of the last writes can be repeated; servers remember many more. */
    static final int REPEATABLE = 1_000;

    /** Sends a write. */
    interface Write {
        CompletableFuture<Reply> send(KvClient node, String idempotencyKey);
    }

    /** A write that has a response. */
    private record Done(String key, Write write, Function<Reply.Response, Action> result, Call call) {}

    private final Session session;
    private final List<Done> done = new ArrayList<>();
    private int writes;

    OnceWriter(Session session) {
        this.session = session;
    }

    /** How many writes there were, which gives each a value of its own. */
    int writes() {
        return writes;
    }

    /**
     * Sends a write to one node after the other until it gets a response. Another node gets every fifth one at the same
     * time.
     *
     * @param result reads what was done from a response
     */
    void write(Write write, Function<Reply.Response, Action> result) {
        String key = session.process() + "-" + writes;
        long start = System.nanoTime();
        Node other = session.otherNode();
        CompletableFuture<Reply> again = writes % SENT_TWICE == 0 ? write.send(other.client(), key) : null;
        Reply reply = session.retryUntilResponse(node -> write.send(node, key));
        if (reply instanceof Reply.Response response && session.isExpected(response)) {
            Call call = session.recordResponse(session.node(), result.apply(response), response.storeRevision(), start);
            Done written = new Done(key, write, result, call);
            done.add(written);
            if (done.size() > REPEATABLE) {
                done.remove(0);
            }
            if (again != null) {
                repeated(written, other, again.join(), start);
            }
        }
        writes++;
    }

    /** Sends an earlier write once more. */
    void repeat(int number) {
        if (!done.isEmpty()) {
            Done earlier = done.get(number % done.size());
            long start = System.nanoTime();
            Node node = session.node();
            repeated(
                    earlier,
                    node,
                    earlier.write().send(node.client(), earlier.key()).join(),
                    start);
        }
    }

    /** Sends the oldest remembered writes once more. Any leader change of the run has happened since then. */
    void repeatOldest() {
        for (int i = 0; i < Math.min(REPEATED_LAST, done.size()); i++) {
            repeat(i);
        }
    }

    private void repeated(Done earlier, Node node, Reply reply, long start) {
        if (reply instanceof Reply.Response response && session.isExpected(response)) {
            Action again = earlier.result().apply(response);
            session.recordResponse(node, new Repeat(earlier.call(), again), response.storeRevision(), start);
        }
    }
}
