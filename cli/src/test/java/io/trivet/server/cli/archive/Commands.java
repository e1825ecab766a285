package io.trivet.server.cli.archive;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.Run;
import io.trivet.server.archive.replay.PlayedHistory;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.ExtractedBackup;
import io.trivet.server.backup.Progress;
import io.trivet.server.backup.Verification;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs {@code trivet archive} in this process, on the directory {@code archive} of a test. */
final class Commands {
    private static final Pattern NEAREST = Pattern.compile("(?:before|after): +(--.*?)(?: \\(.*)?$", Pattern.MULTILINE);

    final Path directory;
    final Path archive;
    final Path file;

    Commands(Path directory) {
        this.directory = directory;
        this.archive = directory.resolve("archive");
        this.file = directory.resolve("out.trivet");
    }

    /** The options of the nearest points that a refusal names. */
    static List<String> nearest(Run refusal) {
        return NEAREST.matcher(refusal.err())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** @param line the command, and what follows the URL */
    Run run(String line) throws IOException {
        List<String> words = new ArrayList<>(List.of(("archive " + line).split(" ", -1)));
        words.add(2, archive.toString());
        if (line.startsWith("changes") || line.startsWith("verify")) {
            words.addAll(List.of("--tmp", directory.toString()));
        }
        Run result = trivet(words.toArray(String[]::new));
        assertEquals(
                List.of(),
                Disk.list(directory).stream()
                        .filter(left -> left.getFileName().toString().matches("\\..*|.*\\.part.*"))
                        .toList());
        return result;
    }

    Run extract(String options) throws IOException {
        Files.deleteIfExists(file);
        Run result = run("extract " + file + " " + options);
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
