package io.trivet.simulation.run;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.service.KvRead;
import io.trivet.simulation.cluster.Cluster;
import io.trivet.simulation.cluster.SimulatedNode;
import io.trivet.simulation.engine.EventLoop;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.torture.history.History;
import io.trivet.torture.multikey.Call;
import io.trivet.torture.watch.Event;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The state that the steps of a run share: the cluster, and everything that its clients have observed. */
public final class Run {
    private static final Duration REPEAT = Duration.ofMillis(20);

    private final EventLoop loop;
    private final Cluster cluster;
    private final History history = new History();
    private final List<Call> calls = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();
    private final List<Done> done = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private int names;
    private boolean isDisturbed;

    /** A write with an idempotency key, and its outcome. */
    public record Done(String what, Write write, Outcome outcome) {}

    Run(EventLoop loop, Cluster cluster) {
        this.loop = loop;
        this.cluster = cluster;
    }

    public EventLoop loop() {
        return loop;
    }

    public Cluster cluster() {
        return cluster;
    }

    /** Nanoseconds since the run began. */
    public long now() {
        return loop.now();
    }

    /** Calls about single keys, which must be linearizable. */
    public History history() {
        return history;
    }

    /** Calls that were retried until they got a response. */
    public List<Call> calls() {
        return calls;
    }

    /** Adds to {@link #calls} a call that was sent to a node at {@code sent}, and has just got its response. */
    public void recordResponse(int node, Call.Action action, long revision, long sent) {
        calls.add(new Call(0, "n" + node, action, revision, sent, now()));
    }

    /** The events that all watches have received. */
    public List<Event> events() {
        return events;
    }

    /** The writes that {@link #once} has completed. */
    public List<Done> done() {
        return done;
    }

    /** Whether a fault was injected. Without one, stricter checks apply. */
    public boolean isDisturbed() {
        return isDisturbed;
    }

    /** Records that a fault was injected. */
    public void disturb() {
        isDisturbed = true;
    }

    /** A name that nothing else in the run has. */
    public String name(String kind) {
        return kind + names++;
    }

    /** Records a violation. */
    public void complain(String what) {
        loop.trace("check", what);
        violations.add(what);
    }

    List<String> violations() {
        return violations;
    }

    /** Calls a node, as {@link Cluster#call} does. Any failure other than a {@link FailureException} is a violation. */
    public <T> CompletableFuture<T> call(String what, int node, Function<SimulatedNode, CompletableFuture<T>> call) {
        String name = name("call ");
        loop.trace(name, "asks n" + node + ": " + what);
        return cluster.call(node, call).whenComplete((response, failure) -> {
            loop.trace(
                    name,
                    failure == null
                            ? "is answered" + shown(response)
                            : "fails: " + Threads.unwrap(failure).getMessage());
            if (failure != null && !(Threads.unwrap(failure) instanceof FailureException)) {
                complain(what + " failed with " + Threads.unwrap(failure));
            }
        });
    }

    /** Describes a response for the trace, in enough detail to distinguish a stale one from a fresh one. */
    private static String shown(@Nullable Object response) {
        if (response instanceof KvRead read) {
            KeyRecord record = read.record();
            String value = record == null ? "nothing" : new String(record.value(), StandardCharsets.UTF_8);
            return " at revision " + read.revision() + ": " + value;
        }
        return response instanceof Outcome outcome
                ? " at revision " + outcome.revision() + ": "
                        + outcome.getClass().getSimpleName()
                : "";
    }

    /** Whether a failed call has certainly had no effect. */
    public static boolean hadNoEffect(Throwable failure) {
        return Threads.unwrap(failure) instanceof FailureException refused
                && !(refused.failure() instanceof Failure.Unknown);
    }

    /**
     * Applies a command exactly once: sends it with an idempotency key, through one node after the other, until it gets
     * a response.
     */
    public CompletableFuture<Outcome> once(String what, int node, Command command, @Nullable HeldLock lock) {
        byte[] name = name("once").getBytes(StandardCharsets.UTF_8);
        Write write = new Write(command, null, new IdempotencyKey(name, name), lock);
        return callUntilResponse(what, node, to -> to.writes().write(write, Duration.ofSeconds(1), to.client()))
                .thenApply(response -> {
                    Outcome outcome = response instanceof Outcome.Replayed replayed ? replayed.before() : response;
                    done.add(new Done(what, write, outcome));
                    return outcome;
                });
    }

    /** Retries a call on one node after the other until it gets a response. */
    public <T> CompletableFuture<T> callUntilResponse(
            String what, int node, Function<SimulatedNode, CompletableFuture<T>> call) {
        CompletableFuture<T> response = new CompletableFuture<>();
        repeat(what, node, call, response);
        return response;
    }

    private <T> void repeat(
            String what, int node, Function<SimulatedNode, CompletableFuture<T>> call, CompletableFuture<T> response) {
        call(what, node, call).whenComplete((value, failure) -> {
            if (failure == null) {
                response.complete(value);
            } else {
                loop.after(REPEAT.toNanos(), () -> repeat(what, (node + 1) % cluster.size(), call, response));
            }
        });
    }
}
