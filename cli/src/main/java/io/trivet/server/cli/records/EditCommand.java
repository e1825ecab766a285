package io.trivet.server.cli.records;

import io.trivet.client.ConditionFailedException;
import io.trivet.client.KeyValue;
import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.server.cli.process.Program;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet edit}. */
@Command(
        name = "edit",
        description = {
            "Opens a value in your editor, and writes it back when you save and quit.",
            "Exits with 1 and writes nothing if another client has changed the key meanwhile, or if the editor fails."
        })
final class EditCommand extends RecordCommand {
    private static final int MAX_FILE_NAME = 100;

    @Parameters(paramLabel = "KEY", description = "such as config/db.yaml; a missing key is created")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String key;

    @Option(
            names = "--editor",
            paramLabel = "COMMAND",
            description = "the editor command, such as 'code --wait'; by default $VISUAL, $EDITOR, or vi")
    private @Nullable String editor;

    EditCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run(TrivetClient client) throws Exception {
        KeyValue record = client.get(key).orElse(null);
        byte[] before = record == null ? new byte[0] : record.value();
        String text = Keys.of(before);
        if (!Keys.isText(text) || text.indexOf('\0') >= 0) {
            warn(Text.line(key) + " is no text; write it to a file with get, and back with put " + Text.line(key)
                    + " @FILE");
            return ExitCode.NEGATIVE;
        }
        Path draft = createDraft(before);
        boolean isDone = false;
        try {
            int code = runEditor(draft);
            byte[] after = withoutNewLineOfEditor(Files.readAllBytes(draft), before);
            isDone = Arrays.equals(before, after);
            if (code != 0) {
                warn("nothing is written: the editor has exited with " + code);
                return ExitCode.NEGATIVE;
            } else if (isDone) {
                warn("nothing is written: the value is as it was");
                return ExitCode.OK;
            } else if (!Keys.isText(Keys.of(after))) {
                warn("nothing is written: the editor has not saved UTF-8");
                return ExitCode.NEGATIVE;
            }
            isDone = write(client, record, after);
            return isDone ? ExitCode.OK : ExitCode.NEGATIVE;
        } finally {
            if (isDone) {
                Disk.deleteTree(Disk.parent(draft));
            } else {
                warn("your text is in " + draft);
            }
        }
    }

    /** The file has its own directory, where editors leave their backup copies, and no other user can read it. */
    private Path createDraft(byte[] value) throws IOException {
        String temporary = System.getenv("TMPDIR");
        Path parent =
                Path.of(temporary == null || temporary.isBlank() ? System.getProperty("java.io.tmpdir") : temporary);
        Path directory = Files.createTempDirectory(parent, "trivet-").toAbsolutePath(); // with rwx------
        Path file = directory.resolve(fileName());
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return Files.write(file, value);
    }

    /** A name that ends like the key, so that editors recognize the format. */
    private String fileName() {
        String name = key.substring(key.lastIndexOf('/') + 1).replaceAll("[^A-Za-z0-9._-]", "_");
        String end = name.substring(Math.max(0, name.length() - MAX_FILE_NAME));
        return end.matches("\\.*") ? "value" : end;
    }

    private int runEditor(Path file) throws IOException, InterruptedException {
        List<String> command = List.of("sh", "-c", editor() + " \"$@\"", "sh", file.toString());
        try (Program program = Program.start(command, Map.of())) {
            return program.waitFor();
        }
    }

    private String editor() {
        return Stream.of(editor, System.getenv("VISUAL"), System.getenv("EDITOR"))
                .filter(command -> command != null && !command.isBlank())
                .findFirst()
                .orElse("vi");
    }

    /** Removes the final newline that most editors add, if the original value had none. */
    private static byte[] withoutNewLineOfEditor(byte[] after, byte[] before) {
        return endsLine(after) && !endsLine(before) ? Arrays.copyOf(after, after.length - 1) : after;
    }

    private static boolean endsLine(byte[] text) {
        return text.length > 0 && text[text.length - 1] == '\n';
    }

    private boolean write(TrivetClient client, @Nullable KeyValue before, byte[] value) throws IOException {
        try {
            client.put(key, value, options -> {
                if (before == null) {
                    options.ifAbsent().contentType(TEXT_TYPE);
                } else {
                    options.ifRevision(before.modRevision())
                            .contentType(before.contentType())
                            .keepTtl();
                }
            });
            return true;
        } catch (ConditionFailedException e) {
            warn("nothing is written: another client has changed " + Text.line(key) + " meanwhile; edit it again");
            return false;
        }
    }
}
