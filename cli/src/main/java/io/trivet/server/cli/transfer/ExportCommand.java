package io.trivet.server.cli.transfer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.KeyValue;
import io.trivet.client.Keys;
import io.trivet.client.Page;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.BackupInput;
import io.trivet.server.backup.ExtractedBackup;
import io.trivet.server.backup.Progress;
import io.trivet.server.cli.records.KeyValueJson;
import io.trivet.server.cli.records.Prefixes;
import io.trivet.server.cli.records.RecordCommand;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.RecordJson;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet export}. */
@Command(
        name = "export",
        description = {
            "Exports the records at one revision to standard output, as NDJSON for import.",
            "The last line has \"end\":true. Without it, the export is incomplete."
        })
public final class ExportCommand extends RecordCommand {
    private static final int PAGE = 1000;
    private static final long PAGE_BYTES = 8 << 20;

    @Parameters(
            arity = "0..1",
            paramLabel = "PREFIX",
            converter = Prefixes.OfRead.class,
            description = "the key prefix; by default all keys")
    private String prefix = "";

    @Option(names = "--revision", paramLabel = "N", description = "read at this revision, unless it has been compacted")
    private @Nullable Long revision;

    @Option(
            names = "--changed-after",
            paramLabel = "N",
            description = "only the records that were written after this revision")
    private long changedAfter;

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description = "read from a backup or an etcd snapshot instead of the cluster")
    private @Nullable Path backup;

    @Option(
            names = "--tmp",
            paramLabel = "DIR",
            description =
                    "the temporary directory for the extracted backup, which needs as much space again; by default that of the backup")
    private @Nullable Path temporary;

    public ExportCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run() throws Exception {
        if (temporary != null && backup == null) {
            throw misuse("--tmp goes with --backup");
        }
        return backup == null ? super.run() : fromBackup(backup);
    }

    @Override
    protected ExitCode readerHasLeft() {
        warn("the export is incomplete: the reader has closed the pipe");
        return ExitCode.STORAGE;
    }

    @Override
    protected ExitCode run(TrivetClient client) throws IOException {
        long count = 0;
        boolean hasBegun = false;
        try {
            Range range = prefix.isEmpty() ? Range.all() : Range.prefix(prefix);
            Page.WithLocks listed = Threads.join(client.async().listWithLocks(range, options -> {
                options.limit(PAGE);
                if (revision != null) {
                    options.revision(revision);
                }
            }));
            hasBegun = true;
            while (true) {
                for (KeyValue record : listed.page().items()) {
                    if (record.modRevision() > changedAfter) {
                        ObjectNode json = KeyValueJson.of(record);
                        terminal.printJson(listed.locks().contains(record.key()) ? json.put("lock", true) : json);
                        count++;
                    }
                }
                if (!listed.page().hasMore()) {
                    break;
                }
                listed = Threads.join(client.async().nextWithLocks(listed.page()));
            }
            end(listed.page().revision(), count);
            return ExitCode.OK;
        } catch (TrivetException e) {
            if (!hasBegun || !e.code().equals("compacted")) {
                throw e;
            }
            warn(
                    "the export took so long that the cluster has compacted its revision. Write it to a file on a fast disk,"
                            + " a prefix at a time, or have nodes remember more, with retention.min_age");
            return ExitCode.CLUSTER;
        }
    }

    private ExitCode fromBackup(Path file) throws IOException, BackupException {
        try (BackupInput input = BackupInput.open(file, temporary, terminal.in());
                ExtractedBackup opened = ExtractedBackup.open(input.file(), input.temporary(), Progress.NONE)) {
            Store store = opened.store();
            long clusterMillis = store.time().millis();
            ListRequest request = new ListRequest(
                    KeyRange.ofPrefix(Keys.bytes(prefix)),
                    revision == null ? 0 : revision,
                    false,
                    ListRequest.Detail.RECORD,
                    ListRequest.Folding.NONE,
                    PAGE,
                    PAGE_BYTES);
            long count = 0;
            while (true) {
                ListRequest next = request;
                if (!(store.view(view -> view.list(next)) instanceof ListResult.Page page)) {
                    throw misuse(
                            "the backup has the revisions " + store.compactedRevision() + " to " + store.revision());
                }
                for (ListResult.Entry entry : page.entries()) {
                    if (entry instanceof ListResult.Item item && item.record().modRevision() > changedAfter) {
                        byte[] line = Json.line(
                                json -> RecordJson.write(json, item.key(), item.record(), true, clusterMillis));
                        terminal.printJson(new String(line, StandardCharsets.UTF_8).strip());
                        count++;
                    }
                }
                if (page.rest() == null) {
                    end(page.revision(), count);
                    return ExitCode.OK;
                }
                request = request.rest(page);
            }
        }
    }

    private void end(long atRevision, long count) throws IOException {
        terminal.println("{\"end\":true,\"revision\":" + atRevision + ",\"count\":" + count + "}");
    }
}
