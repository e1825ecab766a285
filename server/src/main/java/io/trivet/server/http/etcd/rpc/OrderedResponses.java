package io.trivet.server.http.etcd.rpc;

import com.google.protobuf.Message;
import io.trivet.server.concurrent.Threads;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The responses to the messages of a {@link StreamedCall}, in the order of those messages, even if a later one
 * completes first. Used on the call's thread.
 */
public final class OrderedResponses {
    /** The limit of pending messages, which is more than any client needs. */
    public static final int MAX_PENDING = 10_000;

    private final MessageStream<?> stream;
    private final PendingMemory memory;
    private final Queue<CompletableFuture<Supplier<Message>>> pending = new ArrayDeque<>(1);

    public OrderedResponses(MessageStream<?> stream, PendingMemory memory) {
        this.stream = stream;
        this.memory = memory;
    }

    /** Adds the response to the client's latest message, which is built when it is sent. If it fails, the call fails with that error. */
    public void add(CompletableFuture<Supplier<Message>> response) {
        if (pending.size() == MAX_PENDING) {
            throw EtcdErrors.TOO_MANY_PENDING.exception();
        }
        memory.take(0);
        pending.add(response);
        response.whenComplete((done, failure) -> stream.wake());
    }

    /** Adds a response that is ready. */
    public void add(Message response) {
        add(CompletableFuture.completedFuture(() -> response));
    }

    /** Drops the responses, and releases their memory. A stream that has ended stays until its client has read that. */
    public void close() {
        pending.clear();
        memory.close();
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    /** The next response; null if it is not ready yet. */
    public @Nullable Message next() {
        CompletableFuture<Supplier<Message>> first = pending.peek();
        if (first == null || !first.isDone()) {
            return null;
        }
        pending.remove();
        memory.release(0);
        try {
            return first.join().get();
        } catch (RuntimeException e) {
            stream.end(EtcdErrors.status(Threads.unwrap(e), true));
            return null;
        }
    }
}
