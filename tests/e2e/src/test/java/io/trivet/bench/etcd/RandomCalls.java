package io.trivet.bench.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.trivet.bench.etcd.Script.Step;
import io.trivet.etcd.CompactionRequest;
import io.trivet.etcd.Compare;
import io.trivet.etcd.Compare.CompareResult;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.LeaseGrantRequest;
import io.trivet.etcd.LeaseRevokeRequest;
import io.trivet.etcd.LeaseTimeToLiveRequest;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeRequest.SortOrder;
import io.trivet.etcd.RangeRequest.SortTarget;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Makes up calls on few keys and leases, while a watch sees every change. It leaves out what would lead to a {@link
 * KnownDifference} in all that follows.
 */
final class RandomCalls {

    private static final List<String> KEYS = List.of("a", "a\0", "aa", "b", "c", "d");
    private static final List<String> ENDS = List.of("", "", "\0", "a", "aa", "b", "c", "e");
    private static final List<String> VALUES = List.of("", "1", "2", "10");
    private static final int DEEPEST = 2;

    private final Random random;
    private int calls;

    RandomCalls(Random random) {
        this.random = random;
    }

    /** A script of so many calls. */
    Script script(int length) {
        calls = 0;
        List<Step> steps = new ArrayList<>();
        steps.add(new Step("", "Watch", "create_request { key: \"\\000\" range_end: \"\\000\" prev_kv: true }"));
        steps.add(new Step("", "Receive", "1"));
        for (; calls < length; calls++) {
            steps.add(call());
        }
        return new Script("random calls", steps);
    }

    private Step call() {
        int kind = random.nextInt(100);
        if (kind < 30) {
            return step("Txn", transaction(0));
        } else if (kind < 55) {
            return step("Put", put());
        } else if (kind < 80) {
            return step("Range", range());
        } else if (kind < 88) {
            return step("DeleteRange", delete());
        } else if (kind < 91) {
            return step(
                    "Compact",
                    CompactionRequest.newBuilder().setRevision(revision()).build());
        } else if (kind < 95) {
            return step(
                    "LeaseGrant",
                    LeaseGrantRequest.newBuilder().setID(lease()).setTTL(600).build());
        } else if (kind < 97) {
            return step(
                    "LeaseRevoke",
                    LeaseRevokeRequest.newBuilder().setID(lease()).build());
        }
        return step(
                "LeaseTimeToLive",
                LeaseTimeToLiveRequest.newBuilder().setID(lease()).setKeys(true).build());
    }

    private static Step step(String name, Message request) {
        return new Step(
                "", name, TextFormat.printer().printToString(request).strip().replaceAll("\\s*\n\\s*", " "));
    }

    private RangeRequest range() {
        RangeRequest.Builder range = RangeRequest.newBuilder().setKey(key()).setRangeEnd(oneOf(ENDS));
        range.setLimit(rarely() ? random.nextInt(4) : 0).setRevision(rarely() ? revision() : 0);
        range.setSortOrder(SortOrder.forNumber(rarely() ? random.nextInt(3) : 0));
        range.setSortTarget(SortTarget.forNumber(rarely() ? random.nextInt(5) : 0));
        if (range.getLimit() > 0 && range.getSortOrder() == SortOrder.NONE) {
            range.clearSortTarget();
        }
        range.setKeysOnly(rarely()).setCountOnly(rarely()).setSerializable(rarely());
        range.setMinModRevision(rarely() ? revision() : 0).setMaxModRevision(rarely() ? revision() : 0);
        range.setMinCreateRevision(rarely() ? revision() : 0).setMaxCreateRevision(rarely() ? revision() : 0);
        return range.build();
    }

    private PutRequest put() {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key()).setPrevKv(random.nextBoolean());
        put.setIgnoreValue(rarely()).setIgnoreLease(rarely());
        if (!put.getIgnoreValue() || random.nextInt(20) == 0) {
            put.setValue(oneOf(VALUES));
        }
        if (rarely() && (!put.getIgnoreLease() || random.nextInt(20) == 0)) {
            put.setLease(lease());
        }
        return put.build();
    }

    private DeleteRangeRequest delete() {
        return DeleteRangeRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(oneOf(ENDS))
                .setPrevKv(random.nextBoolean())
                .build();
    }

    private TxnRequest transaction(int depth) {
        TxnRequest.Builder transaction = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            transaction.addCompare(comparison());
        }
        return transaction
                .addAllSuccess(operations(random.nextInt(4), depth))
                .addAllFailure(operations(random.nextInt(3), depth))
                .build();
    }

    /** No transaction deletes what one before it has put: {@link KnownDifference#PUT_AND_DELETED}. */
    private List<RequestOp> operations(int count, int depth) {
        List<RequestOp> operations = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            RequestOp next = operation(depth);
            boolean isBehindAnother =
                    next.hasRequestTxn() && operations.stream().anyMatch(RequestOp::hasRequestTxn);
            if (!isBehindAnother || !next.toString().contains("request_delete_range")) {
                operations.add(next);
            }
        }
        return operations;
    }

    private RequestOp operation(int depth) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        int kind = random.nextInt(depth < DEEPEST ? 10 : 9);
        if (kind < 4) {
            return operation.setRequestPut(put()).build();
        } else if (kind < 7) {
            return operation
                    .setRequestRange(range().toBuilder().clearRevision())
                    .build();
        } else if (kind < 9) {
            DeleteRangeRequest delete = delete();
            boolean toLast = delete.getRangeEnd().equals(ByteString.copyFromUtf8("\0"));
            return operation
                    .setRequestDeleteRange(
                            toLast ? delete.toBuilder().clearRangeEnd().build() : delete)
                    .build();
        }
        return operation.setRequestTxn(transaction(depth + 1)).build();
    }

    private Compare comparison() {
        Compare.Builder compare =
                Compare.newBuilder().setKey(key()).setResult(CompareResult.forNumber(random.nextInt(4)));
        compare.setRangeEnd(rarely() ? oneOf(ENDS) : ByteString.EMPTY);
        switch (random.nextInt(5)) {
            case 0 -> compare.setTarget(Compare.CompareTarget.VERSION).setVersion(random.nextInt(4));
            case 1 -> compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(revision());
            case 2 -> compare.setTarget(Compare.CompareTarget.MOD).setModRevision(revision());
            case 3 -> compare.setTarget(Compare.CompareTarget.VALUE).setValue(oneOf(VALUES));
            default -> compare.setTarget(Compare.CompareTarget.LEASE).setLease(random.nextInt(4));
        }
        return compare.build();
    }

    private ByteString key() {
        return random.nextInt(200) == 0 ? ByteString.EMPTY : oneOf(KEYS);
    }

    private ByteString oneOf(List<String> texts) {
        return ByteString.copyFromUtf8(texts.get(random.nextInt(texts.size())));
    }

    private long lease() {
        return 1 + random.nextInt(3);
    }

    /** From 0 to a little more than there are: every second call is a write. */
    private long revision() {
        return random.nextInt(calls / 2 + 3);
    }

    private boolean rarely() {
        return random.nextInt(6) == 0;
    }
}
