package io.trivet.statemachine;

import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.history.HistoryPage.Item;
import io.trivet.statemachine.history.HistoryRequest;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.RevisionTimes.Moment;
import io.trivet.statemachine.storage.Stamp;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The history of a {@link Model}, found by looking at every version and every stamp. */
final class ModelHistory {
    private ModelHistory() {}

    /** The changes of all pages. */
    static List<String> of(Model model, HistoryRequest request) {
        TreeMap<ChangePosition, Item> items = new TreeMap<>(
                Comparator.comparingLong(ChangePosition::revision).thenComparingInt(ChangePosition::ordinal));
        model.keys.forEach((wrapped, versions) -> {
            byte[] key = Model.bytes(wrapped);
            for (Model.Version version : versions) {
                if (version.revision() > model.compacted && request.range().contains(key)) {
                    KeyRecord record = version.record();
                    Stamp unknown = new Stamp(record == null ? 0 : record.modifiedMillis(), "");
                    items.put(
                            new ChangePosition(version.revision(), version.ordinal()),
                            new Item(
                                    version.revision(),
                                    model.stamps.getOrDefault(version.revision(), unknown),
                                    version.kind(),
                                    key,
                                    record == null || request.withValues() ? record : record.withoutValue()));
                }
            }
        });
        return items.headMap(request.before(), false).reversed().values().stream()
                .map(ModelHistory::describe)
                .toList();
    }

    static String describe(Item item) {
        String record = item.record() == null ? "" : Rows.hex(RecordCodec.encode(item.record()));
        return "%d %s %s %s %s".formatted(item.revision(), item.stamp(), item.kind(), Rows.hex(item.key()), record);
    }

    /** Null before level 11. */
    static Moment oldest(Model model) {
        return model.raised == null || model.compacted <= model.raised.revision()
                ? model.raised
                : new Moment(model.compacted, model.stamps.get(model.compacted).millis());
    }

    static OptionalLong revisionAt(Model model, long millis) {
        Moment oldest = oldest(model);
        if (oldest == null || millis < oldest.millis()) {
            return OptionalLong.empty();
        }
        long revision = oldest.revision();
        long latest = oldest.millis();
        for (Map.Entry<Long, Stamp> next : model.stamps.tailMap(revision, false).entrySet()) {
            long stamp = next.getValue().millis();
            if (stamp <= millis && (next.getKey() == revision + 1 || stamp >= latest)) {
                revision = next.getKey();
                latest = Math.max(latest, stamp);
            }
        }
        return OptionalLong.of(revision);
    }
}
