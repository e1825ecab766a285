package io.trivet.server.http.etcd;

import io.trivet.etcd.Compare;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.TxnRequest;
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
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Translates etcd's write requests into operations of the store. One instance per request. */
final class Transactions {
    private final Request request;

    Transactions(Request request) {
        this.request = request;
    }

    /** @throws StatusException when the transaction is not valid */
    Command.Transaction transaction(TxnRequest message) {
        Command.Transaction whole = translated(message, request.limits().maxOperations());
        WrittenKeys.requireDistinct(whole);
        return whole;
    }

    /**
     * @param allowed the limit of operations; as in etcd, the longest list of a level counts against it, and each
     *     nested transaction gets the rest
     */
    private Command.Transaction translated(TxnRequest message, int allowed) {
        int left = allowed
                - Math.max(message.getCompareCount(), Math.max(message.getSuccessCount(), message.getFailureCount()));
        if (left < 0) {
            throw EtcdErrors.TOO_MANY_OPERATIONS.exception();
        }
        List<Comparison> compare = new ArrayList<>(message.getCompareCount());
        message.getCompareList().forEach(one -> compare.add(comparison(one)));
        return new Command.Transaction(
                compare, operations(message.getSuccessList(), left), operations(message.getFailureList(), left));
    }

    private Comparison comparison(Compare message) {
        KeyRange range = KeyValues.checkedRange(message.getKey(), message.getRangeEnd());
        Relation relation = switch (message.getResult()) {
            case EQUAL -> Relation.EQUAL;
            case GREATER -> Relation.GREATER;
            case LESS -> Relation.LESS;
            case NOT_EQUAL -> Relation.NOT_EQUAL;
            case UNRECOGNIZED -> throw EtcdErrors.UNKNOWN_COMPARISON.exception();
        };
        return switch (message.getTarget()) {
            case VERSION -> new Comparison.NumberIs(range, Field.VERSION, relation, message.getVersion());
            case CREATE -> new Comparison.NumberIs(range, Field.CREATE_REVISION, relation, message.getCreateRevision());
            case MOD -> new Comparison.NumberIs(range, Field.MOD_REVISION, relation, message.getModRevision());
            case LEASE -> new Comparison.NumberIs(range, Field.LEASE, relation, message.getLease());
            case VALUE ->
                new Comparison.ValueIs(range, relation, message.getValue().toByteArray());
            case UNRECOGNIZED -> throw EtcdErrors.UNKNOWN_COMPARISON.exception();
        };
    }

    private List<Operation> operations(List<RequestOp> message, int left) {
        List<Operation> operations = new ArrayList<>(message.size());
        message.forEach(one -> operations.add(operation(one, left)));
        return operations;
    }

    private Operation operation(RequestOp message, int left) {
        return switch (message.getRequestCase()) {
            case REQUEST_RANGE -> select(message.getRequestRange());
            case REQUEST_PUT -> put(message.getRequestPut());
            case REQUEST_DELETE_RANGE -> delete(message.getRequestDeleteRange());
            case REQUEST_TXN -> new Operation.Nested(translated(message.getRequestTxn(), left));
            case REQUEST_NOT_SET -> throw EtcdErrors.KEY_NOT_FOUND.exception(); // the error that etcd returns
        };
    }

    private Operation select(RangeRequest message) {
        return new Operation.Select(
                KeyValues.checkedRange(message.getKey(), message.getRangeEnd()),
                Math.max(0, message.getRevision()),
                RangeFilters.of(message));
    }

    Operation.Put put(PutRequest message) {
        byte[] key = KeyValues.key(request, message.getKey());
        if (message.getIgnoreValue() && !message.getValue().isEmpty()) {
            throw EtcdErrors.VALUE_PROVIDED.exception();
        } else if (message.getIgnoreLease() && message.getLease() != 0) {
            throw EtcdErrors.LEASE_PROVIDED.exception();
        }
        return new Operation.Put(
                key,
                KeyValues.value(request, message.getValue()),
                KvCalls.CONTENT_TYPE,
                lifetime(message),
                options(message));
    }

    private static Lifetime lifetime(PutRequest message) {
        if (message.getIgnoreLease()) {
            return Lifetime.KEPT;
        }
        return message.getLease() == 0
                ? Lifetime.FOREVER
                : new Lifetime.OfLease(LeaseCalls.existing(message.getLease()));
    }

    private static Set<Option> options(PutRequest message) {
        if (!message.getIgnoreValue() && !message.getIgnoreLease() && !message.getPrevKv()) {
            return Set.of();
        }
        Set<Option> options = EnumSet.noneOf(Option.class);
        if (message.getIgnoreValue()) {
            options.add(Option.KEEP_VALUE);
        }
        if (message.getIgnoreLease()) {
            options.add(Option.MUST_EXIST);
        }
        if (message.getPrevKv()) {
            options.add(Option.RETURN_PREVIOUS);
        }
        return Collections.unmodifiableSet(options);
    }

    Operation delete(DeleteRangeRequest message) {
        KeyRange range = KeyValues.checkedRange(message.getKey(), message.getRangeEnd());
        return message.getRangeEnd().isEmpty()
                ? new Operation.Delete(range.start(), message.getPrevKv())
                : new Operation.DeleteRange(range, 0, message.getPrevKv());
    }
}
