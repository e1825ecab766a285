package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A write queue on a clock that the test moves. The test ends each batch that is sent, and says which node leads. */
public final class TestQueue implements WriteSender, AutoCloseable {
    public static final Address SELF = new Address("n1", 1);
    public static final Address OTHER = new Address("n2", 2);
    static final Address THIRD = new Address("n3", 3);
    static final int MAX_WRITES = 600;

    public final ManualScheduler clock = new ManualScheduler();
    public final List<Sent> sent = new ArrayList<>();
    public final WriteQueue queue;
    final Leadership leadership = new Leadership(clock, "n1", peer -> null, new LeaderConnection(clock), ignored -> {});
    final RoundTrip roundTrip = new RoundTrip(clock);
    final Metrics metrics = new Metrics();
    final Store store;

    Address leader;
    BooleanSupplier mayAppend = leadership::isEstablished;
    Error thrownBySender;
    Consumer<Sent> onSent = batch -> {};

    private final long createdAt = clock.nanoTime();
    LongSupplier advancedAt = () -> createdAt;

    /** An entry, or a message to another leader. */
    public record Sent(Address to, List<Write> writes, Deadline deadline, CompletableFuture<List<Outcome>> outcomes) {
        /** Each write gets an outcome whose revision is its number. */
        public void end() {
            outcomes.complete(numbers().stream().map(TestQueue::written).toList());
        }

        void fail(Throwable failure) {
            outcomes.completeExceptionally(failure);
        }

        List<Integer> numbers() {
            return writes.stream()
                    .map(write -> write.command() instanceof Command.Put put ? (int) put.key()[0] : -1)
                    .toList();
        }
    }

    /** No node leads at first. */
    public TestQueue(Path folder) {
        store = Store.open(folder, "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        queue = new WriteQueue(
                clock,
                clock.timer("test"),
                roundTrip,
                this,
                () -> mayAppend.getAsBoolean(),
                new QueueMetrics(metrics),
                MAX_WRITES,
                8 << 20,
                Duration.ofSeconds(1));
        leadership.onSuccession(queue::leaderChanged);
    }

    /** Has a node lead, or none, and tells the queue as the apply thread does. */
    public void elect(Address next) {
        leader = next;
        if (leadership.isEstablished()) {
            leadership.stopped(Leadership.End.LOSS, "another leads");
        }
        if (SELF.equals(next)) {
            leadership.started(leadership.term() + 1);
        } else if (next != null) {
            leadership.following(next, leadership.term() + 1);
        }
    }

    /** Elects a node, and sends it a burst of writes. Later ones wait for each other then, for a while. */
    public void electUnderPressure(Address next) {
        elect(next);
        List<Runnable> thread = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            queue.propose(put(0), 0, in(Duration.ofSeconds(1)), thread::add);
        }
        thread.forEach(Runnable::run);
        sent.removeLast().end();
    }

    public static Write put(int number) {
        return put(number, 1);
    }

    static Write put(int number, int bytes) {
        return new Write(new Command.Put(new byte[] {(byte) number}, new byte[bytes], "", Condition.ALWAYS));
    }

    static Outcome written(int number) {
        return new Outcome.Written(number, true);
    }

    public Deadline in(Duration time) {
        return Deadline.after(time, clock);
    }

    /** Applies writes as one entry. */
    public List<Outcome> apply(List<Write> writes) {
        ByteBuffer entry = ByteBuffer.wrap(ProposalCodec.encode(new Proposal(0, writes)));
        return store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, entry)))
                .get(0);
    }

    @Override
    public Address self() {
        return SELF;
    }

    @Override
    public Address leader() {
        return leader;
    }

    @Override
    public long advancedAt() {
        return advancedAt.getAsLong();
    }

    @Override
    public CompletableFuture<List<Outcome>> append(List<Write> writes) {
        return forward(SELF, writes, null);
    }

    @Override
    public CompletableFuture<List<Outcome>> forward(Address to, List<Write> writes, Deadline deadline) {
        if (thrownBySender != null) {
            throw thrownBySender;
        }
        Sent batch = new Sent(to, writes, deadline, new CompletableFuture<>());
        sent.add(batch);
        onSent.accept(batch);
        return batch.outcomes();
    }

    @Override
    public void close() {
        store.close();
    }
}
