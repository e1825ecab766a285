package io.trivet.server.http.etcd;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.TxnRequest;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.StatusException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys that a list of operations puts and deletes. etcd refuses a transaction in which a key's final state would
 * depend on the order of operations: a key that is put twice, or put and deleted. Only one of the two branches of a
 * nested transaction runs, so they may have the same keys.
 */
final class WrittenKeys {
    private final Set<ByteString> put = new HashSet<>();
    private final RangeSet<Key> deleted = TreeRangeSet.create();

    private record Key(ByteString bytes) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return ByteString.unsignedLexicographicalComparator().compare(bytes, other.bytes);
        }
    }

    private WrittenKeys(List<RequestOp> operations) {
        for (RequestOp operation : operations) {
            if (operation.hasRequestDeleteRange()) {
                add(operation.getRequestDeleteRange());
            }
        }
        for (RequestOp operation : operations) {
            if (operation.hasRequestTxn()) {
                addNested(operation.getRequestTxn());
            }
        }
        for (RequestOp operation : operations) {
            if (operation.hasRequestPut()) {
                add(operation.getRequestPut().getKey());
            }
        }
    }

    /** @throws StatusException when a key is written twice */
    static void requireDistinct(TxnRequest transaction) {
        new WrittenKeys(transaction.getSuccessList());
        new WrittenKeys(transaction.getFailureList());
    }

    private void addNested(TxnRequest transaction) {
        WrittenKeys then = new WrittenKeys(transaction.getSuccessList());
        WrittenKeys otherwise = new WrittenKeys(transaction.getFailureList());
        then.put.forEach(this::add);
        otherwise.put.stream().filter(key -> !then.put.contains(key)).forEach(this::add);
        deleted.addAll(then.deleted);
        deleted.addAll(otherwise.deleted);
    }

    /**
     * As in etcd, a zero byte does not mean an open end here, so a deletion of all keys from a start key on conflicts
     * with no put.
     */
    private void add(DeleteRangeRequest delete) {
        Key start = new Key(delete.getKey());
        Key end = new Key(delete.getRangeEnd());
        if (delete.getRangeEnd().isEmpty()) {
            deleted.add(Range.singleton(start));
        } else if (start.compareTo(end) < 0) {
            deleted.add(Range.closedOpen(start, end));
        }
    }

    private void add(ByteString key) {
        if (!put.add(key) || deleted.contains(new Key(key))) {
            throw EtcdErrors.DUPLICATE_KEY.exception();
        }
    }
}
