package io.trivet.server.cli.transfer;

import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.FileKind;
import io.trivet.server.cli.records.RecordCommand;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import io.trivet.statemachine.disk.Disk;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet import}. */
@Command(
        name = "import",
        description = {
            "Imports records from the output of export, consul kv export, or etcdctl get --prefix \"\" -w json.",
            "Unchanged records are skipped, and keys that are not in the file are kept. So it is safe to "
                    + "retry, even after an interruption."
        })
public final class ImportCommand extends RecordCommand {
    /** The maximum number of records that are named in warnings. Further ones are only counted. */
    private static final int MAX_NAMED = 10;

    private static final int BUFFER_BYTES = 1 << 16;

    /** The largest value that nodes accept with the default {@code limits.max_value}. */
    private static final int USUAL_VALUE_BYTES = 1 << 20;

    @Parameters(paramLabel = "FILE", description = "the file, or - for standard input")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String file;

    @Option(
            names = {"-n", "--dry-run"},
            description = "print what would be written, without writing")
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

    @Option(names = "--json", description = "print the summary as JSON")
    private boolean isJson;

    private final Tally tally = new Tally();
    private long named;
    private long flagged;
    private long withTtl;
    private boolean marksLocks;

    public ImportCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run(TrivetClient client) throws IOException {
        Progress progress = new Progress(err(), terminal.isInteractive());
        try {
            // A regular file is read twice, so that nothing is written if it has an error.
            long total = isStream() ? 0 : read(progress, 0, record -> {});
            Importer importer = new Importer(client, onlyAbsent, isDryRun, tally, (record, refusal) -> {
                progress.clear();
                name(record, "it is refused: " + refusal.getMessage());
            });
            read(progress, total, record -> {
                marksLocks |= record.isLock();
                if (record.hasLease() || record.isLock() || (skipsTtl && record.ttl() != null)) {
                    tally.leftOut++;
                    return;
                }
                withTtl += record.ttl() != null ? 1 : 0;
                flagged += record.hasFlags() ? 1 : 0;
                if (isDryRun && record.value().length > USUAL_VALUE_BYTES) {
                    progress.clear();
                    name(record, "its value has more than 1 MiB, which nodes refuse unless limits.max_value allows it");
                }
                importer.add(record);
            });
            importer.flush();
        } catch (BadFileException e) {
            progress.clear();
            warn(e.getMessage() + ". " + soFar());
            return ExitCode.BACKUP;
        } catch (TrivetException e) {
            progress.clear();
            if (tally.added + tally.changed > 0 && !isDryRun) {
                warn("the import is not complete: " + tally + ". Run it again to go on");
            }
            throw e;
        }
        progress.clear();
        return report();
    }

    private String soFar() {
        return isDryRun || tally.added + tally.changed == 0 ? "Nothing is written" : "Until then: " + tally;
    }

    private ExitCode report() throws IOException {
        if (named > MAX_NAMED) {
            warn("the same goes for " + (named - MAX_NAMED) + " more");
        }
        if (tally.leftOut > 0) {
            warn("left out, as they are locks or have a lease" + (skipsTtl ? " or a TTL: " : ": ") + tally.leftOut);
        }
        if (withTtl > 0 && !marksLocks) {
            warn("records with a TTL: " + withTtl
                    + ". In an export of 0.7.0 or earlier they may be locks, which stay held"
                    + " until they expire or are deleted; --skip-ttl leaves them out");
        }
        if (flagged > 0) {
            warn("without their flags, for which there is no place here: " + flagged);
        }
        ExitCode code = decide(tally.refused > 0 ? ExitCode.CLUSTER : ExitCode.OK);
        terminal.println(isJson ? tally.json(isDryRun) : (isDryRun ? "dry run: " : "") + tally);
        return code;
    }

    private void name(FileRecord record, String what) {
        if (named++ < MAX_NAMED) {
            warn(Text.line(record.key()) + ": " + what);
        }
    }

    private boolean isStream() {
        return file.equals("-") || !Files.isRegularFile(Path.of(file));
    }

    private InputStream open() {
        if (file.equals("-")) {
            return terminal.in();
        }
        try {
            if (Files.isDirectory(Path.of(file))) {
                throw misuse(file + " is a directory");
            }
            return Files.newInputStream(Path.of(file));
        } catch (IOException e) {
            throw misuse("cannot read " + file + ": " + Disk.reason(e));
        }
    }

    /** Passes each record of the file to a consumer, and returns their number. */
    private long read(Progress progress, long total, Consumer<FileRecord> step) throws IOException, BadFileException {
        long count = 0;
        try (InputStream in = new BufferedInputStream(open(), BUFFER_BYTES)) {
            String name = file.equals("-") ? "standard input" : file;
            requireNoBackup(in, name);
            RecordParser parser = new RecordParser(in, name, isPartial);
            for (FileRecord record = parser.next(); record != null; record = parser.next()) {
                String newKey = newKey(record.key());
                if (newKey.isEmpty() && record.value().length > 0) {
                    throw new BadFileException("--strip leaves nothing of the key " + Text.line(record.key()));
                } else if (!newKey.isEmpty()) { // Consul has empty records for folders, also for the one to strip
                    step.accept(record.withKey(newKey));
                    progress.show(++count, total);
                }
            }
        }
        return count;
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

    private String newKey(String key) throws BadFileException {
        if (!key.startsWith(strip)) {
            throw new BadFileException("the key " + Text.line(key) + " does not begin with " + Text.line(strip));
        }
        String newKey = prefix + key.substring(strip.length());
        if (Keys.bytes(newKey).length > RecordParser.MAX_KEY_BYTES) {
            throw new BadFileException("with the prefix, the key " + Text.line(newKey) + " has more than "
                    + RecordParser.MAX_KEY_BYTES + " bytes");
        }
        return newKey;
    }
}
