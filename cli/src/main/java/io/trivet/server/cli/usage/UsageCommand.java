package io.trivet.server.cli.usage;

import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.client.admin.StoreUsage;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.BackupInput;
import io.trivet.server.backup.ExtractedBackup;
import io.trivet.server.cli.options.ProgressLine;
import io.trivet.server.cli.records.Prefixes;
import io.trivet.server.cli.records.RecordCommand;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.cli.teams.Quotas;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.http.v1.UsageHandler;
import io.trivet.server.service.usage.UsageReport;
import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.usage.Usage;
import io.trivet.statemachine.usage.UsageQuery;
import io.trivet.statemachine.usage.UsageScan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet usage}. */
@Command(
        name = "usage",
        description = {
            "Shows what fills the store: the largest prefixes and records, their history, and the quotas.",
            "Sizes are those of keys and values, not of files."
        })
public final class UsageCommand extends RecordCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "PREFIX",
            converter = Prefixes.OfRead.class,
            description = "the key prefix; by default all keys")
    private String prefix = "";

    @Option(
            names = "--depth",
            paramLabel = "N",
            description = "how many levels of prefixes to show, each up to the next /: 0 to 20; by default 2")
    private int depth = UsageQuery.DEFAULT_DEPTH;

    @Option(names = "--limit", paramLabel = "N", description = "how many prefixes to show: 1 to 200; by default 20")
    private int limit = UsageQuery.DEFAULT_LIMIT;

    @Option(names = "--json", description = "print the JSON of the HTTP API")
    private boolean isJson;

    @Option(names = "--stale", description = "read a node's local state, even without a quorum")
    private boolean isStale;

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

    public UsageCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run() throws Exception {
        if (depth < 0 || depth > UsageQuery.MAX_DEPTH) {
            throw misuse("--depth is from 0 to " + UsageQuery.MAX_DEPTH);
        } else if (limit < 1 || limit > UsageQuery.MAX_LIMIT) {
            throw misuse("--limit is from 1 to " + UsageQuery.MAX_LIMIT);
        } else if (temporary != null && backup == null) {
            throw misuse("--tmp goes with --backup");
        } else if (isStale && backup != null) {
            throw misuse("--stale does not go with --backup");
        }
        if (backup == null) {
            return super.run();
        }
        show(fromBackup(backup));
        return ExitCode.OK;
    }

    @Override
    protected ExitCode run(TrivetClient client) throws IOException {
        show(fromCluster(client));
        return ExitCode.OK;
    }

    private void show(UsageReport report) throws IOException {
        if (isJson) {
            terminal.printJson(UsageHandler.json(report));
        } else {
            terminal.println(UsageText.of(report));
        }
    }

    private UsageReport fromBackup(Path file) throws BackupException {
        UsageQuery query = new UsageQuery(Keys.bytes(prefix), List.of(KeyRange.ALL), depth, limit);
        try (BackupInput input = BackupInput.open(file, temporary, terminal.in());
                ProgressLine progress = new ProgressLine(err());
                ExtractedBackup opened = ExtractedBackup.open(input.file(), input.temporary(), progress);
                HeldView view = opened.store().hold()) {
            return new UsageReport(
                    Objects.requireNonNull(
                            view.usage(new UsageScan(query, Runtime.getRuntime().maxMemory() / 10), () -> {})),
                    UsageReport.quotas(query, opened.store().view(StoreView::quotas)),
                    null,
                    null);
        }
    }

    private UsageReport fromCluster(TrivetClient client) {
        StoreUsage usage = client.usage(prefix, depth, limit, options -> {
            if (isStale) {
                options.stale();
            }
        });
        List<Usage.Key> records = usage.records().stream()
                .map(key -> new Usage.Key(Keys.bytes(key.key()), size(key.size())))
                .toList();
        StoreUsage.Files files = usage.files();
        return new UsageReport(
                new Usage(usage.revision(), usage.historyRevision(), tree(usage.all()), records),
                usage.quotas().stream().map(Quotas::of).toList(),
                new UsageReport.Retention(usage.revisionsLeft(), usage.minAge()),
                files == null ? null : new UsageReport.Files(files.bytes(), files.maxBytes()));
    }

    private static Usage.Prefix tree(StoreUsage.Prefix top) {
        return new Usage.Prefix(
                Keys.bytes(top.prefix()),
                size(top.size()),
                top.prefixes().stream().map(UsageCommand::tree).toList());
    }

    private static Usage.Size size(StoreUsage.Size size) {
        return new Usage.Size(size.keys(), size.bytes(), size.historyBytes());
    }
}
