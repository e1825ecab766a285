package io.trivet.server.http.etcd;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.StatusException;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The keys that a list of operations puts and deletes. etcd refuses a transaction in which a key's final state would
 * depend on the order of operations: a key that is put twice, or put and deleted. Only one of the two branches of a
 * nested transaction runs, so they may have the same keys.
 */
final class WrittenKeys {
    private NavigableSet<KeyBytes> put = new TreeSet<>();
    private RangeSet<KeyBytes> deleted = TreeRangeSet.create();

    private WrittenKeys(List<Operation> operations) {
        for (Operation operation : operations) {
            if (operation instanceof Operation.Delete delete) {
                deleted.add(Range.singleton(new KeyBytes(delete.key())));
            } else if (operation instanceof Operation.DeleteRange delete) {
                addDeleted(delete.range());
            }
        }
        for (Operation operation : operations) {
            if (operation instanceof Operation.Nested nested) {
                addNested(nested.transaction());
            }
        }
        for (Operation operation : operations) {
            if (operation instanceof Operation.Put one) {
                KeyBytes key = new KeyBytes(one.key());
                require(put.add(key) && !deleted.contains(key));
            }
        }
    }

    /** @throws StatusException when a key is written twice */
    static void requireDistinct(Command.Transaction transaction) {
        new WrittenKeys(transaction.then());
        new WrittenKeys(transaction.otherwise());
    }

    /** As in etcd, a deletion of all keys from a start key on conflicts with no put. */
    private void addDeleted(KeyRange range) {
        byte[] end = range.end();
        if (end != null && !range.isEmpty()) {
            deleted.add(Range.closedOpen(new KeyBytes(range.start()), new KeyBytes(end)));
        }
    }

    /** Only ever iterates over the smaller of two sets. Otherwise each level would repeat the work of those within it. */
    private void addNested(Command.Transaction transaction) {
        WrittenKeys nested = new WrittenKeys(transaction.then());
        nested.merge(new WrittenKeys(transaction.otherwise()));
        require(
                nested.put.size() < deleted.asRanges().size()
                        ? nested.put.stream().noneMatch(deleted::contains)
                        : deleted.asRanges().stream().noneMatch(nested::putsWithin));
        int puts = put.size() + nested.put.size();
        merge(nested);
        require(put.size() == puts);
    }

    private boolean putsWithin(Range<KeyBytes> range) {
        KeyBytes first = put.ceiling(range.lowerEndpoint());
        return first != null && range.contains(first);
    }

    /** Adds the keys of another list, which must not be used afterwards. */
    private void merge(WrittenKeys other) {
        if (put.size() < other.put.size()) {
            other.put.addAll(put);
            put = other.put;
        } else {
            put.addAll(other.put);
        }
        if (deleted.asRanges().size() < other.deleted.asRanges().size()) {
            other.deleted.addAll(deleted);
            deleted = other.deleted;
        } else {
            deleted.addAll(other.deleted);
        }
    }

    private static void require(boolean isDistinct) {
        if (!isDistinct) {
            throw EtcdErrors.DUPLICATE_KEY.exception();
        }
    }
}
