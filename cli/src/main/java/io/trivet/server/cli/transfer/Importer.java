package io.trivet.server.cli.transfer;

import io.trivet.client.Compare;
import io.trivet.client.ConditionFailedException;
import io.trivet.client.KeyValue;
import io.trivet.client.Operation;
import io.trivet.client.Transaction;
import io.trivet.client.TransactionResult;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.client.WriteOptions;
import io.trivet.server.cli.records.RecordCommand;
import io.trivet.server.cli.transfer.ImportReport.Outcome;
import io.trivet.server.http.message.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Writes a file's records to a cluster, in batches. It compares them first and writes only those that differ, so an
 * import can be run again after any interruption.
 */
final class Importer {
    /** A transaction has up to 1000 comparisons and operations, unless the cluster's configuration allows less. */
    private static final int MAX_OPERATIONS = 1000;

    /** A transaction has up to 8 MiB of JSON, with values in base64. A larger record is written alone. */
    private static final int MAX_BYTES = 2 << 20;

    private static final Duration MIN_TTL = Duration.ofMillis(1);

    private final TrivetClient client;
    private final boolean onlyAbsent;
    private final boolean isDryRun;
    private final ImportReport report;
    private final BiConsumer<FileRecord, TrivetException> refusals;

    private final List<FileRecord> batch = new ArrayList<>();
    private final Set<String> keys = new HashSet<>();
    private int bytes;

    /**
     * @param onlyAbsent whether existing keys are left unchanged
     * @param refusals receives the records that the cluster rejects; the others are still written
     */
    Importer(
            TrivetClient client,
            boolean onlyAbsent,
            boolean isDryRun,
            ImportReport report,
            BiConsumer<FileRecord, TrivetException> refusals) {
        this.client = client;
        this.onlyAbsent = onlyAbsent;
        this.isDryRun = isDryRun;
        this.report = report;
        this.refusals = refusals;
    }

    /** Adds a record to the batch, after flushing the batch if the record does not fit or repeats a key. */
    void add(FileRecord record) throws IOException {
        int size = record.key().length() + record.value().length;
        int maxRecords = onlyAbsent ? MAX_OPERATIONS / 2 : MAX_OPERATIONS;
        if (batch.size() == maxRecords || bytes + size > MAX_BYTES || keys.contains(record.key())) {
            flush();
        }
        batch.add(record);
        keys.add(record.key());
        bytes += size;
    }

    /** Writes the current batch. */
    void flush() throws IOException {
        if (!batch.isEmpty()) {
            write(batch);
        }
        batch.clear();
        keys.clear();
        bytes = 0;
    }

    /**
     * Writes a batch. A rejected batch is split in half recursively, until the records that the cluster rejects are
     * isolated.
     */
    private void write(List<FileRecord> records) throws IOException {
        try {
            while (!tryToWrite(records)) {
                // another client has written one of the keys meanwhile: compare again
            }
        } catch (TrivetException e) {
            boolean isTooMuch = e.status() == 400 || e.status() == 413 || e.status() == 414;
            if (!isTooMuch && !e.code().equals("key_is_lock")) {
                throw e;
            } else if (records.size() == 1) {
                report.add(records.get(0), Outcome.REFUSED);
                refusals.accept(records.get(0), e);
            } else {
                int half = records.size() / 2;
                write(records.subList(0, half));
                write(records.subList(half, records.size()));
            }
        }
    }

    /** Returns false if nothing was written, because keys that were absent now exist. */
    private boolean tryToWrite(List<FileRecord> records) throws IOException {
        List<Optional<KeyValue>> present = read(records);
        List<Outcome> outcomes = new ArrayList<>();
        List<FileRecord> different = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            Outcome outcome = outcome(records.get(i), present.get(i));
            outcomes.add(outcome);
            if (outcome == Outcome.NEW || outcome == Outcome.CHANGED) {
                different.add(records.get(i));
            }
        }
        if (!isDryRun && !different.isEmpty() && !put(different)) {
            return false;
        }
        for (int i = 0; i < records.size(); i++) {
            report.add(records.get(i), outcomes.get(i));
        }
        return true;
    }

    private Outcome outcome(FileRecord record, Optional<KeyValue> current) {
        if (current.isEmpty()) {
            return Outcome.NEW;
        } else if (isSame(record, current.get())) {
            return Outcome.SAME;
        }
        return onlyAbsent ? Outcome.KEPT : Outcome.CHANGED;
    }

    /** Compares only whether there is a TTL, because the remaining time changes. */
    private static boolean isSame(FileRecord record, KeyValue current) {
        return Arrays.equals(record.value(), current.value())
                && (record.contentType() == null || record.contentType().equals(current.contentType()))
                && (record.ttl() == null) == (current.ttl() == null)
                && current.lease() == null;
    }

    private List<Optional<KeyValue>> read(List<FileRecord> records) {
        if (records.size() == 1) { // a single value may exceed a transaction's limit
            return List.of(client.get(records.get(0).key()));
        }
        List<Operation<Optional<KeyValue>>> gets =
                records.stream().map(record -> Operation.get(record.key())).toList();
        TransactionResult result = client.transact(Transaction.when().then(gets.toArray(Operation<?>[]::new)));
        return gets.stream().map(result::get).toList();
    }

    private boolean put(List<FileRecord> records) {
        if (records.size() == 1) {
            FileRecord record = records.get(0);
            try {
                client.put(record.key(), record.value(), options -> {
                    describe(record, options);
                    if (onlyAbsent) {
                        options.ifAbsent();
                    }
                });
                return true;
            } catch (ConditionFailedException e) {
                return false;
            }
        }
        Compare[] conditions = onlyAbsent
                ? records.stream().map(record -> Compare.absent(record.key())).toArray(Compare[]::new)
                : new Compare[0];
        Operation<?>[] puts = records.stream()
                .map(record -> Operation.put(record.key(), record.value(), options -> describe(record, options)))
                .toArray(Operation<?>[]::new);
        return client.transact(Transaction.when(conditions).then(puts)).succeeded();
    }

    private static void describe(FileRecord record, WriteOptions options) {
        String type = record.contentType();
        if (type == null) {
            type = Json.text(record.value()) == null ? "application/octet-stream" : RecordCommand.TEXT_TYPE;
        }
        options.contentType(type);
        if (record.ttl() != null) {
            options.ttl(record.ttl().compareTo(MIN_TTL) < 0 ? MIN_TTL : record.ttl());
        }
    }
}
