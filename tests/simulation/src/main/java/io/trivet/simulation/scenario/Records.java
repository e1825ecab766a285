package io.trivet.simulation.scenario;

import static io.trivet.simulation.scenario.Requests.bytes;
import static io.trivet.simulation.scenario.Requests.put;
import static io.trivet.simulation.scenario.Requests.text;

import io.trivet.server.service.KvRead;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.torture.history.HistoryChecker;
import io.trivet.torture.history.Operation;
import io.trivet.torture.history.Operation.Kind;
import io.trivet.torture.history.OperationBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Calls about single keys: each must be linearizable, and all revisions agree. */
public final class Records implements Scenario {
    private static final int KEYS = 3;
    private static final int SHORTEST_MILLIS = 100;
    private static final int LONGEST_MILLIS = 4_000;

    /** The last revision of each key that a client knows, with its value. */
    private final Map<String, Known> known = new HashMap<>();

    private record Known(long revision, String value) {}

    private long newest;
    private int clients;

    /** The newest revision that each node has acknowledged. */
    private final Map<Integer, Long> acknowledged = new HashMap<>();

    @Override
    public void step(Run run, Random random) {
        String key = "key/" + random.nextInt(KEYS);
        int node = random.nextInt(run.cluster().size());
        Duration timeout = Duration.ofMillis(SHORTEST_MILLIS + random.nextInt(LONGEST_MILLIS));
        Known last = known.get(key);
        String value = run.name("v");
        switch (random.nextInt(13)) {
            case 0, 1, 2 -> write(run, node, key, Kind.WRITE, null, value, Condition.ALWAYS, timeout);
            case 3 -> write(run, node, key, Kind.CAS, null, value, new Condition.Absent(), timeout);
            case 4 -> write(run, node, key, Kind.DELETE, null, null, Condition.ALWAYS, timeout);
            case 5 -> {
                if (last != null) {
                    Condition unchanged = new Condition.RevisionIn(Set.of(last.revision()));
                    String next = random.nextBoolean() ? value : null;
                    write(run, node, key, Kind.CAS, last.value(), next, unchanged, timeout);
                }
            }
            case 6 -> once(run, node, key, value);
            case 7, 8, 9 -> read(run, node, key, ReadOptions.linearizable(timeout));
            case 10 -> {
                Duration time = random.nextBoolean() ? timeout : Duration.ofMillis(1 + random.nextInt(5));
                read(run, node, key, new ReadOptions(Consistency.STALE, null, 0, 0, time));
            }
            case 11 -> read(run, node, key, new ReadOptions(Consistency.STALE, null, newest, 0, timeout));
            default -> {
                if (newest > 0) {
                    read(run, node, key, new ReadOptions(Consistency.LINEARIZABLE, null, 0, newest, timeout));
                }
            }
        }
    }

    private OperationBuilder asked(Run run, int node, String key, Kind kind) {
        return Operation.asked(clients++, "n" + node, key, kind, run.now());
    }

    private void write(
            Run run,
            int node,
            String key,
            Kind kind,
            @Nullable String from,
            @Nullable String to,
            Condition condition,
            Duration timeout) {
        OperationBuilder asked = asked(run, node, key, kind);
        OperationBuilder write = kind == Kind.CAS ? asked.exchange(from, to) : asked.value(to);
        Command command = to == null
                ? new Command.Delete(bytes(key), condition)
                : new Command.Put(bytes(key), bytes(to), "", condition);
        CompletableFuture<Outcome> response = run.call(
                kind + " of " + key + " to " + to,
                node,
                at -> at.writes().write(new Write(command), timeout, at.client()));
        recordWhenComplete(run, write, key, to, response);
        response.thenAccept(outcome -> acknowledged.merge(node, outcome.revision(), Math::max));
    }

    /** Writes with an idempotency key, and retries until there is a response. */
    private void once(Run run, int node, String key, String value) {
        OperationBuilder write = asked(run, node, key, Kind.WRITE).value(value);
        CompletableFuture<Outcome> response =
                run.once("WRITE of " + key + " to " + value + ", once", node, put(key, value), null);
        recordWhenComplete(run, write, key, value, response);
    }

    private void recordWhenComplete(
            Run run, OperationBuilder write, String key, @Nullable String value, CompletableFuture<Outcome> response) {
        response.whenComplete((outcome, failure) -> {
            if (failure != null) {
                write.ended(Run.hadNoEffect(failure) ? Operation.Outcome.FAIL : Operation.Outcome.UNKNOWN, run.now());
            } else {
                write.ended(Operation.Outcome.OK, run.now());
                recordOutcome(write, key, value, outcome);
            }
            run.history().add(write.build());
        });
    }

    private void recordOutcome(OperationBuilder write, String key, @Nullable String value, Outcome outcome) {
        newest = Math.max(newest, outcome.revision());
        if (outcome instanceof Outcome.ConditionFailed refused) {
            write.succeeded(false).revisions(refused.modRevision(), refused.revision());
        } else if (outcome instanceof Outcome.Deleted deleted) {
            write.found(deleted.existed())
                    .succeeded(true)
                    .revisions(deleted.existed() ? deleted.revision() : 0, deleted.revision());
        } else {
            write.succeeded(true).revisions(outcome.revision(), outcome.revision());
            if (value != null) {
                known.put(key, new Known(outcome.revision(), value));
            }
        }
    }

    private void read(Run run, int node, String key, ReadOptions options) {
        boolean isStale = options.consistency() == Consistency.STALE;
        // A node that was partitioned for a while may no longer remember the revision that it has acknowledged.
        long own = isStale && !run.isDisturbed() ? acknowledged.getOrDefault(node, 0L) : 0;
        OperationBuilder read = asked(run, node, key, Kind.READ)
                .scope(isStale, options.revision(), Math.max(own, options.minRevision()));
        String what = (isStale ? "stale " : "") + "READ of " + key
                + (options.revision() > 0 ? " at " + options.revision() : "");
        run.call(what, node, at -> at.reads().read(bytes(key), options, at.client()))
                .whenComplete((response, failure) -> {
                    read.ended(failure == null ? Operation.Outcome.OK : Operation.Outcome.FAIL, run.now());
                    if (failure == null) {
                        shown(read, response);
                    }
                    run.history().add(read.build());
                });
    }

    private void shown(OperationBuilder read, KvRead response) {
        newest = Math.max(newest, response.revision());
        if (response.record() == null) {
            read.showsNothing().revisions(0, response.revision());
        } else {
            read.shows(text(response.record().value()))
                    .revisions(response.record().modRevision(), response.revision());
        }
    }

    @Override
    public List<String> check(Run run) {
        return HistoryChecker.check(run.history().operations());
    }
}
