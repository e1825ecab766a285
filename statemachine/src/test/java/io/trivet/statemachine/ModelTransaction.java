package io.trivet.statemachine;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Operation.Option;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.storage.Change.Kind;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** A transaction as one would write it without a disk: on a copy of everything, of which the differences are kept. */
final class ModelTransaction {
    private final Model model;
    private final TreeMap<byte[], KeyRecord> before = new TreeMap<>(Arrays::compareUnsigned);
    private final TreeMap<byte[], KeyRecord> now = new TreeMap<>(Arrays::compareUnsigned);
    private final List<byte[]> touched = new ArrayList<>();
    private final TreeSet<byte[]> recreated = new TreeSet<>(Arrays::compareUnsigned);

    /** The keys that only a large deletion has changed. They are deleted after the other changes. */
    private final TreeSet<byte[]> swept = new TreeSet<>(Arrays::compareUnsigned);

    private boolean isLarge;

    /** Why the last put is refused; null if it is not. */
    private Outcome.Reason refusal;

    ModelTransaction(Model model) {
        this.model = model;
        for (ByteBuffer key : model.keys.keySet()) {
            KeyRecord record = model.readAt(key.array(), model.revision);
            if (record != null) {
                before.put(key.array(), record);
            }
        }
        now.putAll(before);
    }

    Outcome run(Command.Transaction transaction) {
        isLarge = transaction.isLarge();
        boolean succeeds = transaction.compare().stream().allMatch(this::holds);
        List<OperationResult> results = new ArrayList<>();
        model.revision++;
        for (Operation operation : succeeds ? transaction.then() : transaction.otherwise()) {
            Object result = apply(operation);
            if (result instanceof Outcome.Reason reason) {
                model.revision--;
                return new Outcome.NotPossible(model.revision, reason, results.size());
            }
            results.add((OperationResult) result);
        }
        if (touched.isEmpty()) {
            model.revision--;
        }
        if (model.level < 6) {
            touched.sort(Arrays::compareUnsigned);
        }
        Map<byte[], KeyRecord> changes = new TreeMap<>(Arrays::compareUnsigned);
        touched.forEach(key -> changes.put(key, now.get(key)));
        Quota exceeded = model.quotas.exceededBy(changes);
        if (exceeded != null) {
            model.revision--;
            return new Outcome.OverQuota(model.revision, exceeded);
        }
        changes.keySet().removeAll(swept);
        model.quotas.plan(changes);
        touched.stream().filter(changes::containsKey).forEach(this::write);
        for (byte[] key : touched) {
            if (swept.contains(key)) {
                model.quotas.plan(Map.of());
                write(key);
            }
        }
        return new Outcome.Transacted(model.revision, succeeds, results);
    }

    /** @param key the very array that {@link #touched} has */
    private void write(byte[] key) {
        int ordinal = touched.indexOf(key);
        KeyRecord record = now.get(key);
        Kind kind = record == null ? Kind.DELETE : recreated.contains(key) ? Kind.RECREATE : Kind.PUT;
        model.add(key, ordinal, kind, record == null ? null : Model.withOrdinal(record, ordinal));
    }

    private boolean holds(Comparison comparison) {
        List<KeyRecord> records = before.entrySet().stream()
                .filter(entry -> comparison.range().contains(entry.getKey()))
                .map(Map.Entry::getValue)
                .toList();
        if (comparison instanceof Comparison.Exists exists) {
            return exists.exists() != records.isEmpty();
        } else if (comparison instanceof Comparison.CountIs count) {
            return isRight(Long.compare(records.size(), count.number()), count.relation());
        } else if (comparison instanceof Comparison.ValueIs value) {
            return !records.isEmpty()
                    && records.stream()
                            .allMatch(record ->
                                    isRight(Arrays.compareUnsigned(record.value(), value.value()), value.relation()));
        }
        Comparison.NumberIs number = (Comparison.NumberIs) comparison;
        if (records.isEmpty()) {
            return isRight(Long.compare(0, number.number()), number.relation());
        }
        return records.stream()
                .map(record -> List.of(record.modRevision(), record.createRevision(), record.version(), record.lease())
                        .get(number.field().ordinal()))
                .allMatch(actual -> isRight(Long.compare(actual, number.number()), number.relation()));
    }

    private static boolean isRight(int order, Comparison.Relation relation) {
        return switch (relation) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case LESS -> order < 0;
            case LESS_OR_EQUAL -> order <= 0;
            case GREATER -> order > 0;
            case GREATER_OR_EQUAL -> order >= 0;
        };
    }

    private Object apply(Operation operation) {
        Object result = done(operation);
        return refusal == null ? result : refusal;
    }

    private Object done(Operation operation) {
        if (operation instanceof Operation.Put put) {
            KeyRecord old = now.get(put.key());
            boolean keepsValue = put.options().contains(Option.KEEP_VALUE);
            if (model.leases.isEnded(put.lifetime())) {
                return Outcome.Reason.LEASE_NOT_FOUND;
            } else if (old == null && (keepsValue || put.options().contains(Option.MUST_EXIST))) {
                return Outcome.Reason.KEY_NOT_FOUND;
            }
            put(
                    put.key(),
                    keepsValue ? old.contentType() : put.contentType(),
                    keepsValue ? old.value() : put.value(),
                    put.lifetime());
            return new OperationResult.Put(
                    old == null,
                    old == null || !put.options().contains(Option.RETURN_PREVIOUS) ? null : item(put.key(), old));
        } else if (operation instanceof Operation.Nested nested) {
            boolean succeeds = nested.transaction().compare().stream().allMatch(this::holds);
            List<OperationResult> results = new ArrayList<>();
            for (Operation step : succeeds
                    ? nested.transaction().then()
                    : nested.transaction().otherwise()) {
                Object result = apply(step);
                if (result instanceof Outcome.Reason) {
                    return result;
                }
                results.add((OperationResult) result);
            }
            return new OperationResult.Nested(succeeds, results);
        } else if (operation instanceof Operation.Select select) {
            return select(select);
        } else if (operation instanceof Operation.Append append) {
            String digits = "%20s".formatted(model.revision).replace(' ', '0');
            byte[] key = Arrays.copyOf(append.prefix(), append.prefix().length + 20);
            System.arraycopy(digits.getBytes(StandardCharsets.US_ASCII), 0, key, append.prefix().length, 20);
            if (now.containsKey(key)) {
                return Outcome.Reason.KEY_EXISTS;
            }
            put(key, append.contentType(), append.value(), append.lifetime());
            return new OperationResult.Appended(key);
        } else if (operation instanceof Operation.Add add) {
            KeyRecord record = now.get(add.key());
            String text = record == null ? "0" : new String(record.value(), StandardCharsets.ISO_8859_1);
            if (!text.matches("-?[0-9]{1,18}")) {
                return Outcome.Reason.NOT_A_NUMBER;
            }
            long sum = Long.parseLong(text) + add.by();
            String type = record == null ? "text/plain; charset=utf-8" : record.contentType();
            put(add.key(), type, Long.toString(sum).getBytes(StandardCharsets.US_ASCII), add.lifetime());
            return new OperationResult.Added(sum);
        } else if (operation instanceof Operation.Delete delete) {
            KeyRecord old = now.get(delete.key());
            return new OperationResult.Deleted(
                    delete(delete.key()) ? 1 : 0,
                    old != null && delete.returnsRecords() ? List.of(item(delete.key(), old)) : List.of());
        } else if (operation instanceof Operation.DeleteRange delete) {
            List<byte[]> keys = keys(delete.range());
            int count = delete.limit() == 0 ? keys.size() : Math.min(delete.limit(), keys.size());
            List<OperationResult.Item> records = keys.subList(0, count).stream()
                    .map(key -> item(key, now.get(key)))
                    .toList();
            for (byte[] key : keys.subList(0, count)) {
                boolean isUntouched = touched.stream().noneMatch(other -> Arrays.equals(other, key));
                delete(key);
                if (isLarge && delete.limit() == 0 && isUntouched) {
                    swept.add(key);
                }
            }
            return new OperationResult.Deleted(count, delete.returnsRecords() ? records : List.of());
        } else if (operation instanceof Operation.Get get) {
            KeyRecord record = now.get(get.key());
            return new OperationResult.Got(get.key(), record == null ? null : model.leases.withCurrentExpiry(record));
        }
        Operation.ListRange list = (Operation.ListRange) operation;
        List<byte[]> keys = keys(list.range());
        if (list.reverse()) {
            Collections.reverse(keys);
        }
        List<OperationResult.Item> items = keys.stream()
                .limit(list.limit())
                .map(key ->
                        item(key, list.values() ? now.get(key) : now.get(key).withoutValue()))
                .toList();
        return new OperationResult.Listed(items, keys.size() > list.limit(), list.values());
    }

    private Object select(Operation.Select select) {
        long revision = model.revision - 1;
        if (select.revision() > revision) {
            return Outcome.Reason.FUTURE_REVISION;
        } else if (select.revision() > 0 && select.revision() < model.compacted) {
            return Outcome.Reason.COMPACTED;
        }
        ModelFilteredRecords filtered = select.revision() == 0
                ? new ModelFilteredRecords(now, select.range(), select.filter())
                : new ModelFilteredRecords(model, select.range(), select.revision(), select.filter());
        return new OperationResult.Selected(
                filtered.entries().stream()
                        .map(entry -> item(entry.key(), entry.record()))
                        .toList(),
                filtered.count(),
                filtered.hasMore());
    }

    private OperationResult.Item item(byte[] key, KeyRecord record) {
        return new OperationResult.Item(key, model.leases.withCurrentExpiry(record));
    }

    private List<byte[]> keys(KeyRange range) {
        return new ArrayList<>(now.entrySet().stream()
                .map(Map.Entry::getKey)
                .filter(key -> Arrays.compareUnsigned(key, range.start()) >= 0)
                .filter(key -> range.end() == null || Arrays.compareUnsigned(key, range.end()) < 0)
                .toList());
    }

    private boolean put(byte[] key, String contentType, byte[] value, Lifetime lifetime) {
        refusal = model.locks.refusal(key, lifetime, now.get(key));
        boolean created = !now.containsKey(key);
        if (created && before.containsKey(key)) {
            recreated.add(key);
        }
        KeyRecord old = recreated.contains(key) ? null : before.get(key);
        now.put(key, model.next(old, contentType, value, lifetime, now.get(key)));
        touch(key);
        return created;
    }

    private boolean delete(byte[] key) {
        boolean there = now.remove(key) != null;
        if (there) {
            touch(key);
        }
        return there;
    }

    /** A key that is changed again has the place of its last change. */
    private void touch(byte[] key) {
        touched.removeIf(other -> Arrays.equals(other, key));
        touched.add(key);
        swept.remove(key);
    }
}
