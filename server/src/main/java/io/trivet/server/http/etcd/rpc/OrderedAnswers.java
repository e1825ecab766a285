package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.Message;
import io.trivet.server.concurrent.Threads;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The answers to the messages of a {@link StreamedCall}, in the order of those, also where a later one is done before. Used on the call's thread.
 */
public final class OrderedAnswers {
    /** More from one client at a time than any has use for. */
    public static final int MAX_PENDING = 10_000;

    private final MessageStream<?> stream;
    private final Queue<CompletableFuture<? extends Message>> pending = new ArrayDeque<>(1);

    public OrderedAnswers(MessageStream<?> stream) {
        this.stream = stream;
    }

    /** Adds the answer to the client's latest message. If it fails, the call ends with that failure. */
    public void add(CompletableFuture<? extends Message> answer) {
        if (pending.size() == MAX_PENDING) {
            throw EtcdErrors.TOO_MANY_PENDING.exception();
        }
        pending.add(answer);
        answer.whenComplete((done, failure) -> stream.wake());
    }

    /** Adds an answer that is there already. */
    public void add(Message answer) {
        add(CompletableFuture.completedFuture(answer));
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    /** The next answer; null when it is not there yet. */
    public @Nullable Message next() {
        CompletableFuture<? extends Message> first = pending.peek();
        if (first == null || !first.isDone()) {
            return null;
        }
        pending.remove();
        try {
            return first.join();
        } catch (RuntimeException e) {
            stream.end(EtcdErrors.status(Threads.unwrap(e), true));
            return null;
        }
    }
}
