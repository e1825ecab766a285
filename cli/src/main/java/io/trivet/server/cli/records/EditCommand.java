package io.trivet.server.cli.records;

import io.trivet.client.ConditionFailedException;
import io.trivet.client.KeyValue;
import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.nio.file.Path;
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
        EditedFile draft = EditedFile.of(key, before);
        boolean isDone = false;
        try {
            int code = runEditor(draft.file());
            byte[] after = withoutNewLineOfEditor(draft.read(), before);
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
                draft.delete();
            } else {
                warn("your text is in " + draft.file());
            }
        }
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
