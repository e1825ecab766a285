package io.trivet.server.cli.transfer;

import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.FileKind;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.cli.options.ProgressLine;
import io.trivet.server.cli.records.RecordCommand;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.cli.transfer.ImportReport.Outcome;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import io.trivet.statemachine.disk.Disk;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet import}. */
@Command(
        name = "import",
        description = {
            "Imports records from the output of export, consul kv export, or etcdctl get --prefix \"\" -w json.",
            "All input is checked before the first write. Existing values are overwritten, unless you add --if-absent.",
            "Unchanged records are skipped, and keys that are not in the file are kept. So it is safe to "
                    + "retry, even after an interruption."
        })
public final class ImportCommand extends RecordCommand {
    /** The maximum number of records that are named in warnings. Further ones are only counted. */
    private static final int MAX_NAMED = 10;

    private static final int BUFFER_BYTES = 1 << 16;

    /** The largest value that nodes accept with the default {@code limits.max_value}. */
    private static final int USUAL_VALUE_BYTES = 1536 << 10;

    @Parameters(paramLabel = "FILE", description = "the file, or - for standard input")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String file;

    @Option(
            names = {"-n", "--dry-run"},
            description = "print the keys that would be written or skipped, without writing")
    private boolean isDryRun;

    @Option(names = "--if-absent", description = "import only keys that do not exist yet")
    private boolean onlyAbsent;

    @Option(
            names = "--skip-ttl",
            description = "skip all records with a TTL, such as the unmarked locks in an export of 0.7.0 or earlier")
    private boolean skipsTtl;

    @Option(names = "--strip", paramLabel = "PREFIX", description = "remove this prefix from all keys")
    private String strip = "";

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "add this prefix to all keys, after --strip")
    private String prefix = "";

    @Option(names = "--partial", description = "accept an incomplete file, such as an export filtered with grep")
    private boolean isPartial;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "for a file that does not show its format: trivet (keys and values are text), consul (values"
                    + " are in base64) or etcd (both are)")
    private @Nullable Format format;

    @Option(
            names = "--tmp",
            paramLabel = "DIR",
            defaultValue = "${env:TMPDIR}",
            description = "where piped input is kept while it is checked; by default TMPDIR or /tmp")
    private @Nullable Path temporary;

    @Option(names = "--json", description = "print the result as JSON")
    private boolean isJson;

    private long total;
    private long done;
    private long named;
    private long flagged;
    private long withTtl;
    private boolean marksLocks;

    public ImportCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run(TrivetClient client) throws IOException {
        ProgressLine progress = new ProgressLine(err());
        ImportReport report = new ImportReport(terminal, isDryRun, isJson);
        try (ImportInput input = open()) {
            read(input.first(), (record, source) -> {
                total++;
                progress.show("checked " + total + " records");
            });
            write(input.again(), client, report, progress);
        } catch (BadFileException e) { // a file may have been overwritten since its check
            warn(e.getMessage() + (report.hasWritten() ? ". Until then: " + report.summary() : ". Nothing is written"));
            return ExitCode.BACKUP;
        } catch (TrivetException e) {
            if (report.hasWritten()) {
                warn("the import is not complete: " + report.summary() + ". Run it again to go on");
            }
            throw e;
        }
        return finish(report);
    }

    private void write(InputStream checked, TrivetClient client, ImportReport report, ProgressLine progress)
            throws IOException, BadFileException {
        Importer importer = new Importer(
                client,
                onlyAbsent,
                isDryRun,
                report,
                (record, refusal) -> name(record, "it is refused: " + refusal.getMessage()));
        read(checked, (record, source) -> {
            done++;
            progress.show("at record " + done + " of " + total);
            marksLocks |= record.isLock();
            if (record.hasOwner() || (skipsTtl && record.ttl() != null)) {
                report.add(record, Outcome.LEFT_OUT);
                return;
            }
            withTtl += record.ttl() != null ? 1 : 0;
            flagged += record.hasFlags() ? 1 : 0;
            if (isDryRun && record.value().length > USUAL_VALUE_BYTES) {
                name(record, "its value has more than 1.5 MiB, which nodes refuse unless limits.max_value allows it");
            }
            importer.add(record);
        });
        importer.flush();
    }

    private ExitCode finish(ImportReport report) throws IOException {
        if (named > MAX_NAMED) {
            warn("the same goes for " + (named - MAX_NAMED) + " more");
        }
        if (report.count(Outcome.LEFT_OUT) > 0) {
            warn("left out, as they are locks or have a lease" + (skipsTtl ? " or a TTL: " : ": ")
                    + report.count(Outcome.LEFT_OUT) + (isDryRun ? "" : "; --dry-run names them"));
        }
        if (withTtl > 0 && !marksLocks) {
            warn("records with a TTL: " + withTtl
                    + ". In an export of 0.7.0 or earlier they may be locks, which stay held"
                    + " until they expire or are deleted; --skip-ttl leaves them out");
        }
        if (flagged > 0) {
            warn("without their flags, for which there is no place here: " + flagged);
        }
        ExitCode code = decide(report.count(Outcome.REFUSED) > 0 ? ExitCode.CLUSTER : ExitCode.OK);
        report.finish();
        return code;
    }

    private void name(FileRecord record, String what) {
        if (named++ < MAX_NAMED) {
            warn(Text.line(record.key()) + ": " + what);
        }
    }

    private ImportInput open() throws IOException {
        InputStream pipe = terminal.in();
        if (!file.equals("-")) {
            Path path = Path.of(file);
            try {
                if (Files.isDirectory(path)) {
                    throw misuse(file + " is a directory");
                } else if (Files.isRegularFile(path)) {
                    return ImportInput.ofFile(path);
                }
                pipe = Files.newInputStream(path);
            } catch (IOException e) {
                throw misuse("cannot read " + file + ": " + Disk.reason(e));
            }
        }
        Path directory = Endpoints.given(temporary);
        return ImportInput.ofPipe(pipe, directory == null ? Path.of(System.getProperty("java.io.tmpdir")) : directory);
    }

    /** Passes each record of the input to a receiver, with its new key. */
    private void read(InputStream input, RecordParser.Receiver receiver) throws IOException, BadFileException {
        InputStream in = new BufferedInputStream(input, BUFFER_BYTES);
        String name = file.equals("-") ? "standard input" : file;
        requireNoBackup(in, name);
        RecordParser.Receiver renaming = (record, source) -> {
            String newKey = newKey(record.key(), source);
            if (!newKey.isEmpty()) {
                receiver.accept(record.withKey(newKey), source);
            } else if (record.value().length > 0) { // Consul has empty records for folders, also for the one to strip
                throw source.wrong("--strip leaves nothing of the key");
            }
        };
        new RecordParser(in, name, format, isPartial, renaming).read();
    }

    private void requireNoBackup(InputStream in, String name) throws IOException, BadFileException {
        in.mark(FileKind.HEAD_BYTES);
        FileKind kind = FileKind.of(in.readNBytes(FileKind.HEAD_BYTES));
        in.reset();
        if (kind == FileKind.TRIVET || kind == FileKind.ETCD) {
            throw new BadFileException(
                    name + (kind == FileKind.ETCD ? " is a snapshot of etcd" : " is a backup")
                            + ": trivet restore makes a cluster of it, and trivet export --backup FILE | trivet import - writes its records to one that runs");
        } else if (kind != FileKind.OTHER) {
            throw new BadFileException(name + " " + kind.refusal());
        }
    }

    private String newKey(String key, FileObject source) throws BadFileException {
        if (!key.startsWith(strip)) {
            throw source.wrong("the key " + Text.line(key) + " does not begin with " + Text.line(strip));
        }
        String newKey = prefix + key.substring(strip.length());
        if (Keys.bytes(newKey).length > FileObject.MAX_KEY_BYTES) {
            throw source.wrong("with the prefix, the key has more than " + FileObject.MAX_KEY_BYTES + " bytes");
        }
        return newKey;
    }
}
