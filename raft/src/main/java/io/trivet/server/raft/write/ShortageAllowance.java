package io.trivet.server.raft.write;

import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;

/**
 * The space that one leader lets writes other than puts take during one shortage. Each kind has its own share, so that a
 * flood of locks does not stop an administrator. Thread-safe.
 */
final class ShortageAllowance {
    /** The limit for a lock's key and value together. Other writes up to this size take nothing from the log's share. */
    static final int SMALL_BYTES = 1 << 10;

    /** The limit for new locks and waiters together. Those that are released make room again. */
    static final int MAX_LOCKS = 4_000;

    /** For the outcomes of writes with an idempotency key, which stay for a day. */
    static final long MAX_OUTCOME_BYTES = 4 << 20;

    /** For large writes, which could fill the disk faster than snapshots truncate the log. */
    static final long MAX_LOG_BYTES = 4 << 20;

    static final long MAX_ACCOUNT_BYTES = 1 << 20;

    /** The rows of an outcome, without its key and the results of a transaction. */
    private static final int OUTCOME_BYTES = 192;

    private static final int RESULT_BYTES = 16;

    private long fewestRecords = Long.MAX_VALUE;
    private long outcomeBytes;
    private long logBytes;
    private long accountBytes;

    /**
     * Takes the space that a write needs, and returns whether that was left. Takes nothing otherwise.
     *
     * @param records the number of the store's records and waiters. It lags by the entries in flight
     */
    synchronized boolean tryTake(Write write, long records) {
        fewestRecords = Math.min(fewestRecords, records);
        Command command = write.command();
        long outcome = outcomeBytes + outcomeBytes(write);
        long log = logBytes + (deletesOrRenews(command) ? largeBytes(write) : 0);
        long accounts = accountBytes + (addsAccount(command) ? bytes(write) : 0);
        boolean isRefused = (command instanceof Command.Lock && records - fewestRecords >= MAX_LOCKS)
                || outcome > MAX_OUTCOME_BYTES
                || log > MAX_LOG_BYTES
                || accounts > MAX_ACCOUNT_BYTES;
        if (!isRefused) {
            outcomeBytes = outcome;
            logBytes = log;
            accountBytes = accounts;
        }
        return !isRefused;
    }

    /** Returns the space of an outcome that is not kept, so that clients may try for a held lock as often as they like. */
    synchronized void settle(Write write, Outcome outcome) {
        if (write.command() instanceof Command.Lock
                && (outcome instanceof Outcome.LockHeld || outcome instanceof Outcome.LockQueued)) {
            outcomeBytes = Math.max(0, outcomeBytes - outcomeBytes(write));
        }
    }

    private static long outcomeBytes(Write write) {
        IdempotencyKey key = write.idempotencyKey();
        long results = write.command() instanceof Command.Transaction transaction ? transaction.parts() : 0;
        return key == null ? 0 : OUTCOME_BYTES + 2L * key.value().length + RESULT_BYTES * results;
    }

    private static boolean deletesOrRenews(Command command) {
        return command instanceof Command.Delete
                || command instanceof Command.Transaction
                || command instanceof Command.RevokeLease
                || command.isRenewal();
    }

    private static boolean addsAccount(Command command) {
        return command instanceof Command.CreateToken
                || command instanceof Command.ChangeToken
                || (command instanceof Command.ChangeAccounts accounts
                        && (accounts.change() instanceof AccountChange.PutUser
                                || accounts.change() instanceof AccountChange.PutRole));
    }

    private static long largeBytes(Write write) {
        long bytes = bytes(write);
        return bytes > SMALL_BYTES ? bytes : 0;
    }

    /** {@link Write#expectedBytes} leaves out comparisons, permissions and most keys. */
    private static long bytes(Write write) {
        return ProposalCodec.encode(new Proposal(0, List.of(write))).length;
    }
}
