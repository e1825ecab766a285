package io.trivet.statemachine.command;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.statemachine.command.Comparison.Field;
import io.trivet.statemachine.command.Comparison.Relation;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A command that no member could read from the log must not come about. */
class ValidTest {
    private static final byte[] KEY = {'k'};
    private static final byte[] EMPTY = {};

    @Test
    void when_aPartIsWhatTheDecoderRefuses_then_theCommandIsNotMade() {
        Map<String, Runnable> invalid = Map.ofEntries(
                Map.entry("a put", () -> new Command.Put(EMPTY, KEY, "", Condition.ALWAYS)),
                Map.entry("a deletion", () -> new Command.Delete(EMPTY, Condition.ALWAYS)),
                Map.entry("a lease's id", () -> new Command.GrantLease(-1, 1, "1ms")),
                Map.entry("a lease's time", () -> new Command.GrantLease(0, -1, "-1ms")),
                Map.entry("a renewal", () -> new Command.RenewLease(-1)),
                Map.entry("the end of a lease", () -> new Command.RevokeLease(-1)),
                Map.entry("a compaction", () -> new Command.Compact(-1)),
                Map.entry("a lock's token", () -> new Command.RenewLock(KEY, -1, 0, "")),
                Map.entry("a record's lease", () -> new Lifetime.OfLease(-1)),
                Map.entry("a record's time", () -> new Lifetime.Ttl(-1)),
                Map.entry("a put in a transaction", () -> new Operation.Put(EMPTY, KEY, "", Lifetime.FOREVER)),
                Map.entry("an append", () -> new Operation.Append(EMPTY, KEY, "", Lifetime.FOREVER)),
                Map.entry("a sum", () -> new Operation.Add(EMPTY, 1, Lifetime.FOREVER)),
                Map.entry("a deletion in a transaction", () -> new Operation.Delete(EMPTY)),
                Map.entry("a read", () -> new Operation.Get(EMPTY)),
                Map.entry("a past", () -> new Operation.Select(KeyRange.ALL, -1, RangeFilter.ALL)),
                Map.entry("a limit", () -> new Operation.DeleteRange(KeyRange.ALL, -1)),
                Map.entry("an existence", () -> new Comparison.Exists(EMPTY, true)),
                Map.entry("a number", () -> new Comparison.NumberIs(EMPTY, Field.LEASE, Relation.EQUAL, 1)),
                Map.entry("a value", () -> new Comparison.ValueIs(KeyRange.ALL, Relation.LESS, KEY)),
                Map.entry("a held lock", () -> new HeldLock(KEY, -1)),
                Map.entry("an idempotency key", () -> new IdempotencyKey(EMPTY, KEY)),
                Map.entry("a token's version", () -> new TokenVersion("t", -1)),
                Map.entry("a place in a queue", () -> new Command.KeepWaiting.LockTicket(KEY, EMPTY)));
        invalid.forEach((name, made) -> assertThrows(IllegalArgumentException.class, made::run, name));
    }
}
