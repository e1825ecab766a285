package io.trivet.server.cli.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.trivet.server.archive.replay.PlayedHistory;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.ExtractedBackup;
import io.trivet.server.backup.Progress;
import io.trivet.server.backup.Verification;
import io.trivet.server.cli.Main;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs {@code trivet archive} in this process, on the directory {@code archive} of a test. */
final class Commands {
    private static final Pattern NEAREST = Pattern.compile("(?:before|after): +(--.*?)(?: \\(.*)?$", Pattern.MULTILINE);

    record Result(int code, String out, String err) {
        @CanIgnoreReturnValue
        Result expect(int expected, String... texts) {
            assertEquals(expected, code, this::toString);
            for (String text : texts) {
                assertTrue((out + err).contains(text), () -> "no '" + text + "' in " + this);
            }
            return this;
        }

        /** The options of the nearest points that it names. */
        List<String> nearest() {
            return NEAREST.matcher(err).results().map(found -> found.group(1)).toList();
        }
    }

    final Path directory;
    final Path archive;
    final Path file;

    Commands(Path directory) {
        this.directory = directory;
        this.archive = directory.resolve("archive");
        this.file = directory.resolve("out.trivet");
    }

    static Result trivet(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
        return new Result(code, out.toString(), err.toString());
    }

    /** @param line the command, and what follows the URL */
    Result run(String line) throws IOException {
        List<String> words = new ArrayList<>(List.of(("archive " + line).split(" ", -1)));
        words.add(2, archive.toString());
        if (line.startsWith("changes") || line.startsWith("verify")) {
            words.addAll(List.of("--tmp", directory.toString()));
        }
        Result result = trivet(words.toArray(String[]::new));
        assertEquals(
                List.of(),
                Disk.list(directory).stream()
                        .filter(left -> left.getFileName().toString().matches("\\..*|.*\\.part.*"))
                        .toList());
        return result;
    }

    Result extract(String options) throws IOException {
        Files.deleteIfExists(file);
        Result result = run("extract " + file + " " + options);
        assertEquals(result.code() == 0, Files.exists(file), result::toString);
        return result;
    }

    /** Extracts, and returns the digest of the backup's store. */
    String digest(String options) throws Exception {
        extract(options).expect(0);
        return digest();
    }

    String digest() throws BackupException {
        return Verification.run(file, directory, Progress.NONE).content();
    }

    /** Extracts, and returns the revision of the backup and which of these keys it has. */
    String content(String options, String... keys) throws Exception {
        extract(options).expect(0);
        try (ExtractedBackup backup = ExtractedBackup.open(file, directory, Progress.NONE)) {
            Store store = backup.store();
            return store.revision() + " "
                    + Stream.of(keys)
                            .filter(key -> store.read(PlayedHistory.bytes(key)).record() != null)
                            .toList();
        }
    }

    /** A new identity file. */
    Path identity(String secret) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "key", ".txt"), secret + "\n");
    }
}
