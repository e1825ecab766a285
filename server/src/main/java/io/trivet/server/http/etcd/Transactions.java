package io.trivet.server.http.etcd;

import io.trivet.etcd.Compare;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.TxnRequest;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.StatusException;
import io.trivet.server.http.message.Request;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.Comparison.Field;
import io.trivet.statemachine.command.Comparison.Relation;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Operation.Option;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Translates etcd's write requests into operations of the store. One instance per request. */
final class Transactions {
    private final Request request;

    /** How many more comparisons and operations there may be, over all nesting levels. */
    private long partsLeft;

    Transactions(Request request) {
        this.request = request;
    }

    /**
     * @param memory limits all nesting levels together, though never to less than the three full lists of one level
     * @throws StatusException when the transaction is not valid
     */
    Command.Transaction transaction(TxnRequest asked, MemoryBudget memory) {
        partsLeft =
                Math.max(memory.mostTransactionParts(), 3L * request.limits().maxOperations());
        Command.Transaction whole = translated(asked, request.limits().maxOperations());
        WrittenKeys.requireDistinct(asked);
        return whole;
    }

    /**
     * @param allowed the limit of operations; as in etcd, the longest list of a level counts against it, and each
     *     nested transaction gets the rest
     */
    private Command.Transaction translated(TxnRequest asked, int allowed) {
        int left =
                allowed - Math.max(asked.getCompareCount(), Math.max(asked.getSuccessCount(), asked.getFailureCount()));
        partsLeft -= asked.getCompareCount() + asked.getSuccessCount() + asked.getFailureCount();
        if (left < 0) {
            throw EtcdErrors.TOO_MANY_OPERATIONS.exception();
        } else if (partsLeft < 0) {
            throw EtcdErrors.TOO_LARGE.exception();
        }
        List<Comparison> compare = new ArrayList<>(asked.getCompareCount());
        asked.getCompareList().forEach(one -> compare.add(comparison(one)));
        return new Command.Transaction(
                compare, operations(asked.getSuccessList(), left), operations(asked.getFailureList(), left));
    }

    private Comparison comparison(Compare asked) {
        KeyRange range = KeyValues.checkedRange(asked.getKey(), asked.getRangeEnd());
        Relation relation = switch (asked.getResult()) {
            case EQUAL -> Relation.EQUAL;
            case GREATER -> Relation.GREATER;
            case LESS -> Relation.LESS;
            case NOT_EQUAL -> Relation.NOT_EQUAL;
            case UNRECOGNIZED -> throw EtcdErrors.UNKNOWN_COMPARISON.exception();
        };
        return switch (asked.getTarget()) {
            case VERSION -> new Comparison.NumberIs(range, Field.VERSION, relation, asked.getVersion());
            case CREATE -> new Comparison.NumberIs(range, Field.CREATE_REVISION, relation, asked.getCreateRevision());
            case MOD -> new Comparison.NumberIs(range, Field.MOD_REVISION, relation, asked.getModRevision());
            case LEASE -> new Comparison.NumberIs(range, Field.LEASE, relation, asked.getLease());
            case VALUE ->
                new Comparison.ValueIs(range, relation, asked.getValue().toByteArray());
            case UNRECOGNIZED -> throw EtcdErrors.UNKNOWN_COMPARISON.exception();
        };
    }

    private List<Operation> operations(List<RequestOp> asked, int left) {
        List<Operation> operations = new ArrayList<>(asked.size());
        asked.forEach(one -> operations.add(operation(one, left)));
        return operations;
    }

    private Operation operation(RequestOp asked, int left) {
        return switch (asked.getRequestCase()) {
            case REQUEST_RANGE -> select(asked.getRequestRange());
            case REQUEST_PUT -> put(asked.getRequestPut());
            case REQUEST_DELETE_RANGE -> delete(asked.getRequestDeleteRange());
            case REQUEST_TXN -> new Operation.Nested(translated(asked.getRequestTxn(), left));
            case REQUEST_NOT_SET -> throw EtcdErrors.KEY_NOT_FOUND.exception(); // the error that etcd returns
        };
    }

    private Operation select(RangeRequest asked) {
        return new Operation.Select(
                KeyValues.checkedRange(asked.getKey(), asked.getRangeEnd()),
                Math.max(0, asked.getRevision()),
                RangeFilters.of(asked));
    }

    Operation.Put put(PutRequest asked) {
        byte[] key = KeyValues.key(request, asked.getKey());
        if (asked.getIgnoreValue() && !asked.getValue().isEmpty()) {
            throw EtcdErrors.VALUE_PROVIDED.exception();
        } else if (asked.getIgnoreLease() && asked.getLease() != 0) {
            throw EtcdErrors.LEASE_PROVIDED.exception();
        }
        return new Operation.Put(
                key, KeyValues.value(request, asked.getValue()), KvCalls.CONTENT_TYPE, lifetime(asked), options(asked));
    }

    private static Lifetime lifetime(PutRequest asked) {
        if (asked.getIgnoreLease()) {
            return Lifetime.KEPT;
        }
        return asked.getLease() == 0 ? Lifetime.FOREVER : new Lifetime.OfLease(LeaseCalls.existing(asked.getLease()));
    }

    private static Set<Option> options(PutRequest asked) {
        if (!asked.getIgnoreValue() && !asked.getIgnoreLease() && !asked.getPrevKv()) {
            return Set.of();
        }
        Set<Option> options = EnumSet.noneOf(Option.class);
        if (asked.getIgnoreValue()) {
            options.add(Option.KEEP_VALUE);
        }
        if (asked.getIgnoreLease()) {
            options.add(Option.MUST_EXIST);
        }
        if (asked.getPrevKv()) {
            options.add(Option.RETURN_PREVIOUS);
        }
        return options;
    }

    Operation delete(DeleteRangeRequest asked) {
        KeyRange range = KeyValues.checkedRange(asked.getKey(), asked.getRangeEnd());
        return asked.getRangeEnd().isEmpty()
                ? new Operation.Delete(range.start(), asked.getPrevKv())
                : new Operation.DeleteRange(range, 0, asked.getPrevKv());
    }
}
