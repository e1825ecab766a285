package io.trivet.statemachine;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.RangeFilter.Order;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** What a {@link RangeFilter} of the {@link Model} has: all records at once, first filtered, then sorted, then cut. */
final class ModelFilteredRecords {
    /** A key and its record. */
    record Entry(byte[] key, KeyRecord record) {}

    private final RangeFilter filter;
    private final int count;
    private final List<Entry> wanted = new ArrayList<>();

    ModelFilteredRecords(Model model, KeyRange range, long revision, RangeFilter filter) {
        this(at(model, revision), range, filter);
    }

    ModelFilteredRecords(TreeMap<byte[], KeyRecord> records, KeyRange range, RangeFilter filter) {
        this.filter = filter;
        List<Entry> all = new ArrayList<>();
        records.forEach((key, record) -> {
            if (range.contains(key)) {
                all.add(new Entry(key, record));
            }
        });
        this.count = all.size();
        for (Entry entry : all) {
            KeyRecord record = entry.record();
            long maxMod = filter.maxModRevision() == 0 ? Long.MAX_VALUE : filter.maxModRevision();
            long maxCreate = filter.maxCreateRevision() == 0 ? Long.MAX_VALUE : filter.maxCreateRevision();
            if (record.modRevision() >= filter.minModRevision()
                    && record.modRevision() <= maxMod
                    && record.createRevision() >= filter.minCreateRevision()
                    && record.createRevision() <= maxCreate) {
                wanted.add(entry);
            }
        }
        Comparator<Entry> order = switch (filter.target()) {
            case KEY -> (one, other) -> Arrays.compareUnsigned(one.key(), other.key());
            case VERSION -> Comparator.comparing(entry -> entry.record().version());
            case CREATE -> Comparator.comparing(entry -> entry.record().createRevision());
            case MOD -> Comparator.comparing(entry -> entry.record().modRevision());
            case VALUE ->
                (one, other) -> Arrays.compareUnsigned(
                        one.record().value(), other.record().value());
        };
        wanted.sort(filter.order() == Order.DESCENDING ? order.reversed() : order);
        if (filter.countOnly()) {
            wanted.clear();
        }
    }

    private static TreeMap<byte[], KeyRecord> at(Model model, long revision) {
        TreeMap<byte[], KeyRecord> records = new TreeMap<>(Arrays::compareUnsigned);
        for (ByteBuffer key : model.keys.keySet()) {
            KeyRecord record = model.read(key.array(), revision);
            if (record != null) {
                records.put(key.array(), record);
            }
        }
        return records;
    }

    List<Entry> entries() {
        return wanted.stream()
                .limit(filter.limit() == 0 ? Long.MAX_VALUE : filter.limit())
                .map(entry -> filter.keysOnly()
                        ? new Entry(entry.key(), entry.record().withoutValue())
                        : entry)
                .toList();
    }

    List<String> items() {
        return entries().stream()
                .map(entry -> ModelList.item(entry.key(), entry.record()))
                .toList();
    }

    int count() {
        return count;
    }

    boolean hasMore() {
        return filter.limit() > 0 && wanted.size() > filter.limit();
    }
}
