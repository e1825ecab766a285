package io.trivet.statemachine;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Command.Transaction.ResponseFormat;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Operation.Option;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.disk.ReadBudget;
import io.trivet.statemachine.expiry.Leases;
import io.trivet.statemachine.list.AppliedOrders;
import io.trivet.statemachine.list.CreationOrder;
import io.trivet.statemachine.list.FilteredRecords;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.OperationResult.Item;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.quota.Growth;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Executes one transaction. Its operations change a map in memory, which later operations see. Only when all have
 * succeeded do the changes go to the {@link ApplyBatch}, at one revision and in the order of the operations. So a
 * rejected transaction leaves no trace. A large transaction only counts the records of the ranges that it deletes, in
 * {@link Sweep}s. Single use, on the apply thread unless it only reads.
 */
final class TransactionRun {
    /**
     * The limits on the number and size of the records that one revision may replace or delete outside its sweeps. All are
     * in memory until they are written.
     */
    static final int MAX_CHANGES = 100_000;

    static final long MAX_CHANGED_BYTES = 64 << 20;

    /**
     * The limit on how often a transaction may skip a record that it has deleted itself. Each range operation skips
     * those in its range again.
     */
    private static final int MAX_SKIPPED = 1_000_000;

    /** The limit on the records of all sweeps, whose ordinals must fit into an int. */
    private static final int MAX_SWEPT = Integer.MAX_VALUE - MAX_CHANGES;

    /** A deletion writes its key this often: in the change, in two notes, and in the tombstone. */
    private static final int KEYS_PER_DELETION = 4;

    /** The fixed cost of examining a record, in bytes, added to its size. */
    private static final int ROW_BYTES = 64;

    /** The cost in bytes of a page at a past revision, which may skip thousands of records that did not exist yet. */
    private static final int PAST_PAGE_BYTES = 512 << 10;

    /** The largest magnitude of a sum. JSON parsers may round larger numbers. */
    private static final long MAX_NUMBER = (1L << 53) - 1;

    private static final String NUMBER_TYPE = "text/plain; charset=utf-8";

    /** The records that a transaction reads. */
    interface Records {
        byte @Nullable [] currentRow(byte[] key);

        /** The record of a row, with its value. */
        KeyRecord record(byte[] row);

        /** The record as a response shows it: with its current expiry, or that of its lease. */
        KeyRecord withCurrentExpiry(KeyRecord record);

        /** The rows of a range as they were before the transaction. */
        Cursor rows(KeyRange range);

        /** Lists records as they were before the transaction. */
        ListResult list(ListRequest request);

        /**
         * Finds up to {@code max} keys for a filter that a {@link CreationOrder} serves, as they were before the transaction.
         * Returns null if the range has to be scanned.
         */
        AppliedOrders.@Nullable Found firstCreated(KeyRange range, RangeFilter filter, int max);

        /** Called for each row of a range, as a long transaction must not be taken for a stalled one. */
        default void reportProgress() {}
    }

    /** Aborts the transaction without any change. */
    private static final class RejectedException extends RuntimeException {
        private final Reason reason;

        RejectedException(Reason reason) {
            super(null, null, false, false);
            this.reason = reason;
        }
    }

    /** Aborts a large transaction whose history would exceed {@link Command.Transaction#historyBytes}. */
    private static final class NoSpaceException extends RuntimeException {
        NoSpaceException() {
            super(null, null, false, false);
        }
    }

    private final Records records;
    private final long revision;
    private final TreeMap<byte[], KeyDraft> changed = new TreeMap<>(Arrays::compareUnsigned);

    /**
     * Keys that a comparison found absent. No cache holds absent keys, so creating one would otherwise look it up
     * again.
     */
    private final Set<byte[]> absent = new TreeSet<>(Arrays::compareUnsigned);

    private final Sweeps sweeps = new Sweeps();
    private boolean isLarge;
    private int swept;
    private long historyBytesLeft;

    private int parts;
    private int steps;
    private int changes;
    private long changedBytes;
    private int skipped;
    private long readBytes;
    private ResponseSize responseSize = new ResponseSize(ResponseFormat.JSON);
    private boolean needsCapacity;

    private final @Nullable ApplyBatch batch;

    /** @param batch receives the changes */
    TransactionRun(ApplyBatch batch) {
        this.records = batch;
        this.batch = batch;
        this.revision = batch.state().revision() + 1;
    }

    /**
     * Prepares a read-only transaction.
     *
     * @param revision the revision of the records
     */
    TransactionRun(Records records, long revision) {
        this.records = records;
        this.batch = null;
        this.revision = revision + 1;
    }

    Outcome run(Command.Transaction transaction) {
        responseSize = new ResponseSize(transaction.responseFormat());
        isLarge = transaction.isLarge();
        historyBytesLeft = transaction.historyBytes();
        List<OperationResult> results = new ArrayList<>();
        boolean succeeds;
        try {
            succeeds = apply(transaction, results);
        } catch (RejectedException e) {
            return new Outcome.NotPossible(revision - 1, e.reason, results.size());
        } catch (NoSpaceException e) {
            return new Outcome.OutOfSpace(
                    revision - 1,
                    "the history of this deletion would take more than " + (transaction.historyBytes() >> 20) + " MiB");
        }
        boolean hasChanges = !changed.isEmpty() || swept > 0;
        if (batch != null && hasChanges) {
            if (needsCapacity && !leasesHaveRoom(batch)) {
                return new Outcome.NotPossible(revision - 1, Reason.LEASE_FULL, results.size() - 1);
            }
            Outcome refusal = overQuota(batch);
            if (refusal != null) {
                return refusal;
            } else if (swept > 0) {
                batch.changeAndSweep(inOrder(), sweeps.all());
            } else {
                batch.change(inOrder());
            }
        }
        return new Outcome.Transacted(hasChanges ? revision : revision - 1, succeeds, results);
    }

    /** The refusal of changes that would exceed a quota, or null. Sweeps may make the room, so they are read again if that is needed. */
    private @Nullable Outcome overQuota(ApplyBatch target) {
        Growth growth = target.growth(changed.values());
        if (growth.exceeded() != null) {
            walkSwept((key, row) -> target.count(growth, key, row, null));
        }
        return target.overQuota(growth);
    }

    /** Whether all leases stay within their limits. Sweeps may make the room, so they are read again if that is needed. */
    private boolean leasesHaveRoom(ApplyBatch target) {
        Leases.LeaseCapacity capacity = target.capacityAfter(changed.values());
        if (capacity.isEnough(target.level())) {
            return true;
        }
        Set<Long> used =
                changed.values().stream().map(draft -> lease(draft.row)).collect(Collectors.toSet());
        walkSwept((key, row) -> {
            if (used.contains(lease(row))) {
                capacity.replace(key, row, null);
            }
        });
        return capacity.isEnough(target.level());
    }

    /** Walks the records that the sweeps delete. */
    private void walkSwept(BiConsumer<byte[], byte[]> deleted) {
        for (Sweep sweep : sweeps.all()) {
            walkStored(sweep.range(), (key, row) -> {
                if (!changed.containsKey(key)) {
                    deleted.accept(key, row);
                }
                return true;
            });
        }
    }

    private static long lease(byte @Nullable [] row) {
        return row == null ? 0 : RecordCodec.decodeWithoutValue(row).lease();
    }

    /**
     * The changes in the order in which watches report them. Each key is placed by its last change, so a record that is
     * written last is reported last. Before {@link Level#ORDERED_CHANGES} they are in key order.
     */
    private Collection<KeyDraft> inOrder() {
        if (Objects.requireNonNull(batch).level() < Level.ORDERED_CHANGES) {
            return changed.values();
        }
        List<KeyDraft> ordered = new ArrayList<>(changed.values());
        ordered.sort(Comparator.comparingInt(draft -> draft.step));
        return ordered;
    }

    /** Returns whether the comparisons hold. */
    private boolean apply(Command.Transaction transaction, List<OperationResult> results) {
        boolean succeeds = transaction.compare().stream().allMatch(this::holds);
        for (Operation operation : succeeds ? transaction.then() : transaction.otherwise()) {
            beginPart();
            results.add(apply(operation));
        }
        return succeeds;
    }

    /** Reports progress before a comparison or an operation. A transaction with one of each pays nothing. */
    private void beginPart() {
        if (++parts > 2) {
            records.reportProgress();
        }
    }

    /** Evaluates a comparison against the state before the transaction, even in a nested transaction. */
    private boolean holds(Comparison comparison) {
        beginPart();
        KeyRange range = comparison.range();
        boolean needsValue = comparison instanceof Comparison.ValueIs;
        if (comparison instanceof Comparison.CountIs count && comparison.hasRange()) {
            return count.relation().holds(count(range), count.number());
        } else if (!comparison.hasRange()) {
            byte[] row = records.currentRow(range.start());
            if (row == null) {
                absent.add(range.start());
            }
            return holds(comparison, row == null ? null : record(row, needsValue));
        }
        boolean[] isEmpty = {true};
        boolean all = range.isEmpty()
                || walkStored(range, (key, row) -> {
                    isEmpty[0] = false;
                    read(key, row, needsValue);
                    return holds(comparison, record(row, needsValue));
                });
        return all && (!isEmpty[0] || holds(comparison, null));
    }

    private long count(KeyRange range) {
        long[] count = {0};
        if (!range.isEmpty()) {
            walkStored(range, (key, row) -> {
                read(ROW_BYTES + key.length);
                count[0]++;
                return true;
            });
        }
        return count[0];
    }

    private static boolean holds(Comparison comparison, @Nullable KeyRecord record) {
        return switch (comparison) {
            case Comparison.Exists exists -> exists.exists() == (record != null);
            case Comparison.CountIs count -> count.relation().holds(record == null ? 0 : 1, count.number());
            case Comparison.ValueIs value -> record != null && value.holds(record.value());
            case Comparison.NumberIs number ->
                number.relation().holds(record == null ? 0 : number(record, number.field()), number.number());
        };
    }

    private static long number(KeyRecord record, Comparison.Field field) {
        return switch (field) {
            case MOD_REVISION -> record.modRevision();
            case CREATE_REVISION -> record.createRevision();
            case VERSION -> record.version();
            case LEASE -> record.lease();
        };
    }

    private OperationResult apply(Operation operation) {
        return switch (operation) {
            case Operation.Put put -> put(put);
            case Operation.Append append -> {
                byte[] key = appended(append.prefix());
                if (row(key) != null) { // a client chose this name
                    throw new RejectedException(Reason.KEY_EXISTS);
                }
                put(key, append.contentType(), append.value(), append.lifetime());
                yield new OperationResult.Appended(key);
            }
            case Operation.Add add -> new OperationResult.Added(add(add));
            case Operation.Delete delete -> delete(delete);
            case Operation.DeleteRange delete -> isLarge && delete.limit() == 0 ? sweep(delete) : delete(delete);
            case Operation.Get get -> {
                byte[] row = row(get.key());
                yield new OperationResult.Got(get.key(), row == null ? null : addToResponse(get.key(), row));
            }
            case Operation.ListRange list -> list(list);
            case Operation.Select select -> select(select);
            case Operation.Nested nested -> {
                List<OperationResult> results = new ArrayList<>();
                yield new OperationResult.Nested(apply(nested.transaction(), results), results);
            }
        };
    }

    private byte @Nullable [] row(byte[] key) {
        KeyDraft draft = changed.get(key);
        if (draft != null) {
            return draft.readRow();
        }
        return sweeps.at(key) == null ? records.currentRow(key) : null;
    }

    private KeyDraft draft(byte[] key) {
        KeyDraft draft = changed.get(key);
        if (draft == null) {
            byte[] row = absent.contains(key) ? null : records.currentRow(key);
            Sweep sweep = row == null ? null : sweeps.at(key);
            if (sweep != null) { // the draft takes over the deleted record
                sweep.records--;
            }
            draft = new KeyDraft(key, row, sweep == null ? row : null);
            changed.put(key, draft);
            count(draft);
        }
        return draft;
    }

    private void markDeleted(KeyDraft draft) {
        draft.row = null;
        draft.valueApart = null;
        draft.step = ++steps;
    }

    private void count(KeyDraft draft) {
        count(draft.key.length + RecordCodec.wholeBytes(draft.before));
    }

    private void count(long bytes) {
        changes++;
        changedBytes += bytes;
        if (changes > MAX_CHANGES || changedBytes > MAX_CHANGED_BYTES) {
            throw new RejectedException(Reason.TOO_LARGE);
        }
    }

    private OperationResult put(Operation.Put put) {
        if (put.options().isEmpty()) {
            return new OperationResult.Put(put(put.key(), put.contentType(), put.value(), put.lifetime()));
        }
        requireLease(put.lifetime());
        byte[] before = row(put.key());
        boolean keepsValue = put.options().contains(Option.KEEP_VALUE);
        if (before == null && (keepsValue || put.options().contains(Option.MUST_EXIST))) {
            throw new RejectedException(Reason.KEY_NOT_FOUND);
        }
        Item previous =
                before != null && put.returnsRecords() ? new Item(put.key(), addToResponse(put.key(), before)) : null;
        KeyRecord kept = keepsValue ? decoded(before) : null;
        boolean created = kept == null
                ? put(put.key(), put.contentType(), put.value(), put.lifetime())
                : put(put.key(), kept.contentType(), kept.value(), put.lifetime());
        return new OperationResult.Put(created, previous);
    }

    private void requireLease(Lifetime lifetime) {
        if (lifetime instanceof Lifetime.OfLease of
                && Objects.requireNonNull(batch).leases().lease(of.lease()) == null) {
            throw new RejectedException(Reason.LEASE_NOT_FOUND);
        }
    }

    /** Returns whether the key had no record. */
    private boolean put(byte[] key, String contentType, byte[] value, Lifetime lifetime) {
        requireLease(lifetime);
        ApplyBatch target = Objects.requireNonNull(batch);
        KeyDraft draft = draft(key);
        boolean created = draft.row == null;
        draft.recreated |= created && draft.before != null;
        target.putInto(draft, revision, contentType, value, lifetime);
        Reason conflict = target.locking().conflictOfPut(key, draft.row, lifetime);
        if (conflict != null) {
            throw new RejectedException(conflict);
        }
        draft.step = ++steps;
        needsCapacity |= RecordCodec.expires(draft.row);
        return created;
    }

    private byte[] appended(byte[] prefix) {
        byte[] digits = String.format(Locale.ROOT, "%020d", revision).getBytes(StandardCharsets.US_ASCII);
        byte[] key = Arrays.copyOf(prefix, prefix.length + digits.length);
        System.arraycopy(digits, 0, key, prefix.length, digits.length);
        return key;
    }

    private long add(Operation.Add add) {
        KeyRecord record = decoded(row(add.key()));
        try {
            long sum = Math.addExact(record == null ? 0 : parsed(record.value()), add.by());
            if (sum > MAX_NUMBER || sum < -MAX_NUMBER) {
                throw new RejectedException(Reason.OUT_OF_RANGE);
            }
            put(
                    add.key(),
                    record == null ? NUMBER_TYPE : record.contentType(),
                    Long.toString(sum).getBytes(StandardCharsets.US_ASCII),
                    add.lifetime());
            return sum;
        } catch (ArithmeticException e) {
            throw new RejectedException(Reason.OUT_OF_RANGE);
        }
    }

    /** Parses a decimal integer. Allows surrounding white space, which tools and editors leave. */
    private static long parsed(byte[] value) {
        String text = new String(value, StandardCharsets.ISO_8859_1).strip();
        if (!text.matches("[+-]?[0-9]+")) {
            throw new RejectedException(Reason.NOT_A_NUMBER);
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new RejectedException(Reason.OUT_OF_RANGE);
        }
    }

    private OperationResult delete(Operation.Delete delete) {
        byte[] key = delete.key();
        byte[] row = row(key);
        if (row == null) {
            return new OperationResult.Deleted(0);
        }
        List<Item> records = delete.returnsRecords() ? List.of(new Item(key, addToResponse(key, row))) : List.of();
        markDeleted(draft(key));
        return new OperationResult.Deleted(1, records);
    }

    private OperationResult delete(Operation.DeleteRange delete) {
        long limit = delete.limit() == 0 ? Long.MAX_VALUE : delete.limit();
        List<KeyDraft> deleted = new ArrayList<>();
        List<Item> records = new ArrayList<>();
        walk(delete.range(), false, (key, row) -> {
            if (deleted.size() == limit) {
                return false;
            }
            KeyDraft known = changed.get(key);
            KeyDraft draft = known != null ? known : new KeyDraft(key, row, row);
            if (known == null) {
                count(draft);
            }
            deleted.add(draft);
            if (delete.returnsRecords()) {
                records.add(new Item(key, addToResponse(key, row)));
            }
            return true;
        });
        for (KeyDraft draft : deleted) {
            markDeleted(draft);
            changed.put(draft.key, draft);
            this.records.reportProgress();
        }
        return new OperationResult.Deleted(deleted.size(), records);
    }

    /** Deletes a range of any size. The records that have no draft are only counted. */
    private OperationResult sweep(Operation.DeleteRange delete) {
        List<Item> records = new ArrayList<>();
        int before = steps;
        long[] count = {0};
        walk(delete.range(), false, (key, row) -> {
            if (delete.returnsRecords()) {
                records.add(new Item(key, addToResponse(key, row)));
            }
            KeyDraft known = changed.get(key);
            if (known != null) {
                markDeleted(known);
            } else {
                addToSweep(key, row, before);
            }
            count[0]++;
            return true;
        });
        return new OperationResult.Deleted(count[0], records);
    }

    /**
     * Adds a record to the sweep before it, if that is the last change and belongs to the same operation, or else to a new one.
     *
     * @param before the last step before this operation
     */
    private void addToSweep(byte[] key, byte[] row, int before) {
        Sweep sweep = sweeps.upTo(key);
        if (sweep == null || sweep.step != steps || sweep.step == before) {
            sweep = sweeps.begin(key, ++steps);
            count(2L * key.length);
        }
        changedBytes += key.length - sweep.last.length;
        sweep.last = key;
        sweep.records++;
        historyBytesLeft -= 2 * ROW_BYTES + (long) KEYS_PER_DELETION * key.length + row.length;
        if (historyBytesLeft < 0) {
            throw new NoSpaceException();
        } else if (++swept > MAX_SWEPT) {
            throw new RejectedException(Reason.TOO_LARGE);
        }
    }

    private OperationResult select(Operation.Select select) {
        FilteredRecords filtered = new FilteredRecords(select.filter());
        Visitor selects = (key, row) -> {
            boolean needsValue = filtered.detail() == Detail.RECORD;
            read(key, row, needsValue);
            if (filtered.detail() == Detail.COUNT) {
                filtered.addCount(1);
            } else {
                filtered.add(key, records.withCurrentExpiry(record(row, needsValue)));
            }
            return true;
        };
        if (select.revision() > 0) {
            selectPast(select, filtered);
        } else if (!selectFirstCreated(select, filtered, selects)) {
            walk(select.range(), filtered.isReverse(), selects);
        }
        List<Item> items = new ArrayList<>();
        for (ListResult.Item item : filtered.items()) {
            addToResponse(item.key(), item.record());
            items.add(new Item(item.key(), item.record()));
        }
        return new OperationResult.Selected(items, filtered.count(), filtered.hasMore());
    }

    /**
     * Visits only this transaction's changes and the first stored records, if an order tells that no other can be selected. The
     * others count as if they were walked, also toward the read limit. Returns false if they have to be walked.
     */
    private boolean selectFirstCreated(Operation.Select select, FilteredRecords filtered, Visitor visitor) {
        if (!CreationOrder.serves(select.range(), select.filter())
                || !sweeps.all().isEmpty()) {
            return false;
        }
        Collection<KeyDraft> own = drafts(select.range()).values();
        // The second record shows that there are more.
        AppliedOrders.Found found = records.firstCreated(select.range(), select.filter(), 2 + own.size());
        if (found == null) {
            return false;
        }
        boolean withValues = !select.filter().keysOnly();
        long others = found.first().count();
        long bytes = others * ROW_BYTES + found.bytes();
        for (KeyDraft draft : own) {
            visit(draft, visitor);
            if (draft.before != null) {
                others--;
                bytes -= cost(draft.key, draft.before, withValues);
            }
        }
        for (byte[] key : found.first().keys()) {
            if (!changed.containsKey(key)) {
                byte[] row = Objects.requireNonNull(records.currentRow(key));
                visitor.visit(key, row);
                others--;
                bytes -= cost(key, row, withValues);
            }
        }
        read(Math.max(0, bytes));
        filtered.addCount(others);
        return true;
    }

    private void selectPast(Operation.Select select, FilteredRecords filtered) {
        for (KeyRange rest = select.range(); rest != null; ) {
            ListResult found = records.list(filtered.request(rest, select.revision()));
            if (!(found instanceof ListResult.Page page)) {
                throw new RejectedException(
                        found instanceof ListResult.Compacted ? Reason.COMPACTED : Reason.FUTURE_REVISION);
            }
            read(PAST_PAGE_BYTES + page.count() * ROW_BYTES);
            for (ListResult.Entry entry : page.entries()) {
                ListResult.Item item = (ListResult.Item) entry;
                read(item.key().length + item.record().value().length);
            }
            filtered.add(page);
            records.reportProgress();
            rest = page.rest();
        }
    }

    /** Counts a row toward the read limit. A value that is stored apart counts only if it is read. */
    private void read(byte[] key, byte[] row, boolean withValue) {
        read(cost(key, row, withValue));
    }

    private static int cost(byte[] key, byte[] row, boolean withValue) {
        return ROW_BYTES + key.length + (withValue ? RecordCodec.wholeBytes(row) : row.length);
    }

    private void read(long bytes) {
        readBytes += bytes;
        if (readBytes > MAX_CHANGED_BYTES) {
            throw new RejectedException(Reason.TOO_LARGE);
        }
    }

    private OperationResult list(Operation.ListRange list) {
        List<Item> items = new ArrayList<>();
        boolean[] more = {false};
        walk(list.range(), list.reverse(), (key, row) -> {
            if (items.size() == list.limit()) {
                more[0] = true;
                return false;
            }
            read(list.values() ? RecordCodec.wholeBytes(row) : row.length);
            KeyRecord listed = records.withCurrentExpiry(record(row, list.values()));
            addToResponse(key, listed);
            items.add(new Item(key, listed));
            return true;
        });
        return new OperationResult.Listed(items, more[0], list.values());
    }

    /**
     * The size of the result's records in the response; slightly above the limit if the transaction was rejected for
     * exceeding it.
     */
    long responseBytes() {
        return responseSize.bytes();
    }

    /** Counts a row toward the size of the response, and returns its record as the response shows it. */
    private KeyRecord addToResponse(byte[] key, byte[] row) {
        KeyRecord record = records.withCurrentExpiry(records.record(row));
        addToResponse(key, record);
        return record;
    }

    private void addToResponse(byte[] key, KeyRecord record) {
        ReadBudget.spend((long) ROW_BYTES + key.length); // a value was counted when it was loaded
        responseSize.add(key, record);
        if (responseSize.isTooLarge()) {
            throw new RejectedException(Reason.ANSWER_TOO_LARGE);
        }
    }

    /** Receives records; returns false to stop. */
    private interface Visitor {
        boolean visit(byte[] key, byte[] row);
    }

    /** Walks the rows as they were before the transaction. Returns false if the visitor stopped it. */
    private boolean walkStored(KeyRange range, Visitor visitor) {
        try (Cursor rows = records.rows(range)) {
            while (rows.hasRow() && visitor.visit(rows.key(), rows.value())) {
                records.reportProgress();
                rows.next();
            }
            return !rows.hasRow();
        }
    }

    /** Walks like {@link #walkStored}, but leaps over the sweeps. */
    private boolean walkUnswept(KeyRange range, boolean reverse, Visitor visitor) {
        try (Cursor rows = records.rows(range)) {
            if (reverse) {
                rows.toLast();
            }
            while (rows.hasRow()) {
                records.reportProgress();
                Sweep sweep = sweeps.at(rows.key());
                if (sweep == null) {
                    if (!visitor.visit(rows.key(), rows.value())) {
                        return false;
                    }
                    rows.step(reverse);
                } else if (++skipped > MAX_SKIPPED) {
                    throw new RejectedException(Reason.TOO_LARGE);
                } else if (reverse) {
                    rows.seekBefore(sweep.first);
                } else {
                    rows.seek(Objects.requireNonNull(sweep.range().end()));
                }
            }
            return true;
        }
    }

    /** Walks the stored rows, overlaid with the changes of this transaction. */
    private void walk(KeyRange range, boolean reverse, Visitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        var own = drafts(range);
        var ours = (reverse ? own.descendingMap() : own).values().iterator();
        KeyDraft[] next = {ours.hasNext() ? ours.next() : null};
        boolean continues = walkUnswept(range, reverse, (key, row) -> {
            while (next[0] != null) {
                int order = Arrays.compareUnsigned(next[0].key, key);
                if (reverse ? order < 0 : order > 0) {
                    break;
                }
                KeyDraft mine = next[0];
                next[0] = ours.hasNext() ? ours.next() : null;
                if (!visit(mine, visitor)) {
                    return false;
                } else if (order == 0) {
                    return true;
                }
            }
            return visitor.visit(key, row);
        });
        while (continues && next[0] != null) {
            KeyDraft mine = next[0];
            next[0] = ours.hasNext() ? ours.next() : null;
            continues = visit(mine, visitor);
        }
    }

    /** This transaction's changes within a range, which must not be empty. */
    private NavigableMap<byte[], KeyDraft> drafts(KeyRange range) {
        return range.end() == null
                ? changed.tailMap(range.start(), true)
                : changed.subMap(range.start(), true, range.end(), false);
    }

    private boolean visit(KeyDraft mine, Visitor visitor) {
        byte[] row = mine.readRow();
        if (row != null) {
            return visitor.visit(mine.key, row);
        } else if (++skipped > MAX_SKIPPED) {
            throw new RejectedException(Reason.TOO_LARGE);
        }
        return true;
    }

    private KeyRecord record(byte[] row, boolean withValue) {
        return withValue ? records.record(row) : RecordCodec.decodeWithoutValue(row);
    }

    private @Nullable KeyRecord decoded(byte @Nullable [] row) {
        return row == null ? null : records.record(row);
    }
}
