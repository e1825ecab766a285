package io.trivet.server.auth;

import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.accounts.Permissions;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.Comparison.Field;
import io.trivet.statemachine.command.Comparison.Relation;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Operation.Option;
import io.trivet.statemachine.command.Permission;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.Write;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A token that may read {@code r/} and write {@code w/}. */
class CommandAccessTest {
    private static final KeyRange READABLE = KeyRange.ofPrefix(bytes("r/"));
    private static final KeyRange WRITABLE = KeyRange.ofPrefix(bytes("w/"));
    private static final KeyRange BOTH = new KeyRange(bytes("r/"), bytes("x"));

    private static Operation put(String key, Option... options) {
        return new Operation.Put(bytes(key), new byte[0], "", Lifetime.FOREVER, Set.of(options));
    }

    private static Command.Transaction transaction(List<Comparison> compare, Operation... then) {
        return new Command.Transaction(compare, List.of(then), List.of());
    }

    private static Comparison comparison(KeyRange range) {
        return new Comparison.NumberIs(range, Field.VERSION, Relation.EQUAL, 1);
    }

    private static void require(Command.Transaction transaction) {
        require(
                transaction,
                new Permission(Access.READ, true, bytes("r/")),
                new Permission(Access.WRITE, true, bytes("w/")));
    }

    private static void require(Command command, Permission... allow) {
        Caller caller = Caller.unknown(InetAddress.getLoopbackAddress());
        new Authorization(caller, new Permissions(List.of(allow), false), () -> true).require(new Write(command));
    }

    /** Some answers to a write tell what was there before. */
    @Test
    void when_onlyWritingIsAllowed_then_nothingIsToldOfRecords() {
        Permission permission = new Permission(Access.WRITE_ONLY, true, bytes("w/"));
        Operation[] allowed = {
            put("w/1"), new Operation.Delete(bytes("w/1")), new Operation.DeleteRange(WRITABLE, 0, false)
        };
        assertDoesNotThrow(() -> require(transaction(List.of(), allowed), permission));
        assertDoesNotThrow(() -> require(new Command.Put(bytes("w/1"), new byte[0], "", Condition.ALWAYS), permission));
        List<Command> refused = List.of(
                transaction(List.of(comparison(WRITABLE))),
                transaction(List.of(), put("w/1", Option.RETURN_PREVIOUS)),
                transaction(List.of(), new Operation.Delete(bytes("w/1"), true)),
                transaction(List.of(), new Operation.DeleteRange(WRITABLE, 0, true)),
                transaction(List.of(), new Operation.Add(bytes("w/1"), 1, Lifetime.FOREVER)),
                transaction(List.of(), new Operation.Get(bytes("w/1"))),
                new Command.Delete(bytes("w/1"), Condition.ALWAYS));
        refused.forEach(command -> assertThrows(FailureException.class, () -> require(command, permission)));
    }

    @Test
    void when_everyPartIsAllowed_then_soIsTheTransaction() {
        Operation[] steps = {
            put("w/1", Option.KEEP_VALUE, Option.RETURN_PREVIOUS),
            new Operation.DeleteRange(WRITABLE, 0, true),
            new Operation.Select(READABLE, 0, RangeFilter.ALL),
            new Operation.Select(WRITABLE, 7, RangeFilter.ALL)
        };
        List<Comparison> compare = List.of(comparison(READABLE), comparison(WRITABLE));
        assertDoesNotThrow(() -> require(transaction(compare, steps)));
        assertDoesNotThrow(() -> require(transaction(compare, new Operation.Nested(transaction(compare, steps)))));
    }

    @Test
    void when_onePartIsNotAllowed_then_neitherIsTheTransaction() {
        requireRefused(transaction(List.of(comparison(BOTH))));
        requireRefused(transaction(List.of(), put("r/1", Option.KEEP_VALUE)));
        requireRefused(transaction(List.of(), new Operation.Delete(bytes("r/1"), true)));
        requireRefused(transaction(List.of(), new Operation.DeleteRange(BOTH, 0, true)));
        requireRefused(transaction(List.of(), new Operation.Select(BOTH, 0, RangeFilter.ALL)));
    }

    private static void requireRefused(Command.Transaction transaction) {
        assertThrows(FailureException.class, () -> require(transaction));
        Command.Transaction within = transaction(List.of(), new Operation.Nested(transaction));
        assertThrows(FailureException.class, () -> require(within));
        assertThrows(FailureException.class, () -> require(transaction(List.of(), new Operation.Nested(within))));
    }

    @Test
    void when_aCommandIsOfLocksOrLeases_then_itNeedsToWriteAndNamesItsLease() {
        Lifetime lease = new Lifetime.OfLease(7);
        Permission write = new Permission(Access.WRITE, true, bytes("w/"));
        Permission read = new Permission(Access.READ, KeyRange.ALL);
        Map<Command, Set<Long>> leases = Map.of(
                new Command.Put(bytes("w/1"), new byte[0], "", Condition.ALWAYS, lease), Set.of(7L),
                new Command.Lock(bytes("w/1"), new LockRequest(bytes("id"), new byte[0], "", lease, ""), false),
                        Set.of(7L),
                new Command.RenewLock(bytes("w/1"), 1, 1_000, "1s"), Set.of(),
                new Command.GrantLease(0, 1_000, "1s"), Set.of(),
                new Command.RenewLease(7), Set.of(7L),
                new Command.RevokeLease(7), Set.of(7L));

        leases.forEach((command, named) -> {
            require(command, write);
            assertThrows(FailureException.class, () -> require(command, read));
            assertEquals(named, CommandAccess.leases(command));
        });
        require(new Command.RevokeLease(7), new Permission(Access.ADMIN, null));
    }

    @Test
    void when_aCommandConcernsAllKeysOrNone_then_aPrefixIsNotEnough() {
        Permission all = new Permission(Access.WRITE, KeyRange.ALL);
        Write compact = new Write(new Command.Compact(1));
        require(compact.command(), all);
        assertThrows(FailureException.class, () -> require(compact.command(), new Permission(Access.WRITE, WRITABLE)));
        assertThrows(FailureException.class, () -> require(new Command.DeleteToken("t"), all));
    }

    @Test
    void when_permissionsAllowSomethingOnlyTogether_then_aUserMayDoIt_andATokenMayNot() {
        List<Permission> parts = List.of(
                new Permission(Access.READ, new KeyRange(bytes("r/"), bytes("s"))),
                new Permission(Access.READ, new KeyRange(bytes("s"), bytes("x"))),
                new Permission(Access.WRITE_ONLY, new KeyRange(bytes("w"), bytes("z"))));
        Permissions user = new Permissions(parts, true);

        assertTrue(user.allow(Access.READ, BOTH) && user.allow(Access.WRITE, WRITABLE));
        assertFalse(user.allow(Access.WRITE, READABLE) || user.allow(Access.WRITE, KeyRange.ofKey(bytes("y"))));
        assertFalse(user.allow(Access.READ, KeyRange.ALL) || user.allow(Access.OPERATE, null));
        assertFalse(new Permissions(parts, false).allow(Access.READ, BOTH));
        assertTrue(user.include(new Permissions(parts.subList(0, 1), true)));
        assertFalse(user.include(Permissions.ALL));
    }

    @Test
    void when_aWriteNamesALock_then_itMustBeAllowedToReadThat() {
        Authorization caller = Authorizations.of(() -> true, new Permission(Access.WRITE, WRITABLE));
        caller.require(new Write(transaction(List.of())));
        assertTrue(caller.wasChecked());
        assertTrue(caller.allows(Access.READ, List.of(bytes("w/1"))));
        assertFalse(caller.allows(Access.READ, List.of(bytes("w/1"), bytes("r/1"))));

        Write locked = new Write(transaction(List.of()), null, null, new HeldLock(bytes("r/1"), 1));
        assertEquals(
                "the token 't' lacks read on the key 'r/1'",
                assertThrows(FailureException.class, () -> caller.require(locked))
                        .getMessage());
        assertTrue(assertThrows(FailureException.class, () -> caller.require(Access.ADMIN, null))
                .getMessage()
                .endsWith("lacks admin"));
        assertTrue(caller.mayNotReadLease().getMessage().contains("lacks read on all keys of the lease"));
        assertTrue(caller.mayNotUseLease().getMessage().contains("lacks write on all keys of the lease"));
    }

    @Test
    void when_aTransactionWithinUsesALease_then_itIsAmongThoseToAskFor() {
        Operation put = new Operation.Put(bytes("w/1"), new byte[0], "", new Lifetime.OfLease(7));
        assertEquals(
                Set.of(7L),
                CommandAccess.leases(transaction(List.of(), new Operation.Nested(transaction(List.of(), put)))));
    }
}
