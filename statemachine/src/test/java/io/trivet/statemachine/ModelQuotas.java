package io.trivet.statemachine;

import io.trivet.statemachine.command.Command.SetQuota;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The quotas of the {@link Model}. It stores only their limits, and counts the usage whenever it needs it. */
final class ModelQuotas {
    private final Model model;
    private final TreeMap<byte[], SetQuota> limits = new TreeMap<>(Arrays::compareUnsigned);

    /** The size of each record after the current revision, with the handovers so far. */
    private Map<byte[], Long> planned = Map.of();

    ModelQuotas(Model model) {
        this.model = model;
    }

    Outcome set(SetQuota command) {
        SetQuota quota = command.isRemoval() ? limits.remove(command.prefix()) : command;
        if (quota == null) {
            return new Outcome.NotPossible(model.revision, Outcome.Reason.QUOTA_NOT_FOUND, 0);
        } else if (!command.isRemoval()) {
            limits.put(command.prefix(), command);
        }
        return new Outcome.QuotaWritten(model.revision, usage(quota, sizes(Map.of())));
    }

    List<Quota> all() {
        return limits.values().stream()
                .map(quota -> usage(quota, sizes(Map.of())))
                .toList();
    }

    /** The quota that a put would exceed; null if it fits. */
    Quota exceededBy(byte[] key, byte[] value) {
        if (limits.isEmpty()) { // counting takes a look at every key
            return null;
        }
        Map<byte[], Long> after = sizes(Map.of());
        after.put(key, (long) key.length + value.length);
        return exceededAt(after);
    }

    /** @param changes the new record of each key; null deletes it */
    Quota exceededBy(Map<byte[], KeyRecord> changes) {
        return limits.isEmpty() ? null : exceededAt(sizes(changes));
    }

    private Quota exceededAt(Map<byte[], Long> sizes) {
        for (SetQuota quota : limits.descendingMap().values()) {
            Quota before = usage(quota, sizes(Map.of()));
            Quota after = usage(quota, sizes);
            if ((after.bytes() > before.bytes() && after.bytes() > quota.maxBytes())
                    || (after.keys() > before.keys() && after.keys() > quota.maxKeys())) {
                return after;
            }
        }
        return null;
    }

    /** Announces changes that the next handovers must leave room for. */
    void plan(Map<byte[], KeyRecord> changes) {
        planned = limits.isEmpty() ? Map.of() : sizes(changes);
    }

    /** Returns the value that a waiter's record gets in a handover: its own, or none if that does not fit. */
    byte[] handOver(byte[] key, byte[] value) {
        long size = (long) key.length + value.length;
        boolean grows = !limits.isEmpty() && size > planned.put(key, size);
        if (grows
                && limits.values().stream()
                        .anyMatch(quota -> KeyRange.ofPrefix(quota.prefix()).contains(key)
                                && usage(quota, planned).bytes() > quota.maxBytes())) {
            planned.put(key, (long) key.length);
            return new byte[0];
        }
        return value;
    }

    /** The size of each record after some changes. A lock that a waiter would get keeps its size. */
    private Map<byte[], Long> sizes(Map<byte[], KeyRecord> changes) {
        Map<byte[], Long> sizes = new TreeMap<>(Arrays::compareUnsigned);
        model.keys.forEach((key, versions) -> {
            KeyRecord record = versions.getLast().record();
            if (record != null) {
                byte[] bytes = Model.bytes(key);
                sizes.put(bytes, (long) bytes.length + record.value().length);
            }
        });
        changes.forEach((key, record) -> {
            if (record != null) {
                sizes.put(key, (long) key.length + record.value().length);
            } else if (!model.locks.hasNext(key)) {
                sizes.remove(key);
            }
        });
        return sizes;
    }

    private static Quota usage(SetQuota quota, Map<byte[], Long> sizes) {
        KeyRange range = KeyRange.ofPrefix(quota.prefix());
        var under = sizes.entrySet().stream()
                .filter(size -> range.contains(size.getKey()))
                .mapToLong(Map.Entry::getValue)
                .summaryStatistics();
        return new Quota(quota.prefix(), quota.maxBytes(), quota.maxKeys(), under.getSum(), under.getCount());
    }
}
