package io.trivet.server.raft.write;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.server.failure.Failure;
import io.trivet.server.raft.write.TestQueue.Sent;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A new queue for each test of {@link WriteQueue}, and the steps that these tests share. */
abstract class WriteQueueFixture {
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    static final Duration PATIENCE = Duration.ofSeconds(2);
    static final String NO_LEADER = "NO_LEADER: the cluster has no leader now";
    static final String NOT_LEADING = "NO_LEADER: this node does not lead";
    static final String UNKNOWN = "Unknown: the deadline passed before the write was known to be applied";

    @AutoClose
    TestQueue node;

    List<Sent> sent;

    @BeforeEach
    void open(@TempDir Path folder) {
        node = new TestQueue(folder);
        sent = node.sent;
    }

    CompletableFuture<Outcome> propose(Write write) {
        return propose(write, Runnable::run);
    }

    CompletableFuture<Outcome> propose(Write write, Executor thread) {
        return node.queue.propose(write, 0, node.in(TIMEOUT), thread);
    }

    CompletableFuture<List<Outcome>> receive(List<Write> writes) {
        return node.queue.proposeForwarded(writes, node.in(TIMEOUT));
    }

    void pass(Duration time) {
        node.clock.advance(time);
    }

    /** The numbers of the writes in each batch so far. */
    String batches() {
        return sent.stream().map(batch -> batch.numbers().toString()).collect(Collectors.joining(" "));
    }

    static Throwable thrown(CompletableFuture<?> write) {
        return assertThrows(CompletionException.class, () -> write.getNow(null)).getCause();
    }

    static String failure(CompletableFuture<?> write) {
        Failure failure = Failure.of(thrown(write));
        Object kind = failure instanceof Failure.Unavailable unavailable
                ? unavailable.cause()
                : failure.getClass().getSimpleName();
        return kind + ": " + failure.detail();
    }
}
