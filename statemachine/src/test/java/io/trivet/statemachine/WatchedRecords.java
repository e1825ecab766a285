package io.trivet.statemachine;

import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A client's copy of all records. It follows the changes as a watch does, and scans the store only when a watch would be cancelled. */
final class WatchedRecords implements ChangeListener {
    /** What a watch's client knows of a record. */
    record Seen(long modRevision, long version, int valueHash) {
        static Seen of(KeyRecord record) {
            return new Seen(record.modRevision(), record.version(), Arrays.hashCode(record.value()));
        }
    }

    private final Store store;
    private NavigableMap<byte[], Seen> records;
    private long revision;
    private boolean isCancelled;

    WatchedRecords(Store store) {
        this.store = store;
        this.records = scan(store);
        this.revision = store.revision();
        store.listen(this);
    }

    /** Reads every record, by its key. */
    static NavigableMap<byte[], Seen> scan(Store store) {
        NavigableMap<byte[], Seen> all = new TreeMap<>(Arrays::compareUnsigned);
        for (KeyRange rest = KeyRange.ALL; rest != null; ) {
            ListRequest request = new ListRequest(rest, 0, false, Detail.RECORD, Folding.NONE, 9_999, 1 << 20);
            ListResult.Page page = (ListResult.Page) store.view(view -> view.list(request));
            for (ListResult.Entry entry : page.entries()) {
                ListResult.Item item = (ListResult.Item) entry;
                all.put(item.key(), Seen.of(item.record()));
            }
            rest = page.rest();
        }
        return all;
    }

    /** Catches up first, as after a snapshot. */
    NavigableMap<byte[], Seen> records() {
        ChangesRequest missed = new ChangesRequest(revision + 1, 0, key -> true, Integer.MAX_VALUE, Long.MAX_VALUE);
        if (!isCancelled && store.view(view -> view.changes(missed)) instanceof ChangesResult.Page page) {
            take(page.changes());
        } else {
            records = scan(store);
        }
        isCancelled = false;
        revision = store.revision();
        return records;
    }

    @Override
    public void changed(List<KeyChange> changes) {
        if (changes.get(0).revision() == revision + 1) {
            take(changes);
        }
    }

    private void take(List<KeyChange> changes) {
        for (KeyChange change : changes) {
            KeyRecord record = change.record();
            records.compute(change.key(), (key, old) -> record == null ? null : Seen.of(record));
            revision = change.revision();
        }
    }

    @Override
    public void replaced() {}

    @Override
    public void rewritten(long rewritten) {
        isCancelled |= revision <= rewritten;
    }
}
