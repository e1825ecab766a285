package io.trivet.torture;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.torture.history.HistoryChecker;
import io.trivet.torture.history.HistoryFile;
import io.trivet.torture.history.Operation;
import io.trivet.torture.options.ToolCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bin/torture check}. */
@Command(name = "check", description = "Checks a recorded history.")
final class CheckCommand implements ToolCommand {

    private static final double NANOS_PER_SECOND = 1e9;

    @Option(names = "--json", description = "prints the verdict as JSON")
    private boolean json;

    @Parameters(paramLabel = "HISTORY", description = "a file such as history.jsonl")
    private Path file = Path.of("");

    @Override
    public int run(PrintStream out) throws IOException {
        try {
            Verdict verdict = Verdict.of(HistoryFile.read(file));
            out.println(json ? new ObjectMapper().writeValueAsString(verdict) : verdict.text());
            return verdict.correct() ? CORRECT : VIOLATION;
        } catch (IOException | IllegalStateException e) {
            throw new IOException("cannot check " + file + ": " + reason(e), e);
        }
    }

    private static String reason(Exception failure) {
        if (failure instanceof NoSuchFileException) {
            return "there is no such file";
        }
        String reason = failure instanceof FileSystemException file ? file.getReason() : failure.getMessage();
        return reason == null ? "it cannot be read" : reason;
    }

    /** The result of a check. Its components are the fields of the JSON output. */
    record Verdict(boolean correct, int operations, long keys, double seconds, List<String> violations) {

        static Verdict of(List<Operation> history) {
            long start = System.nanoTime();
            List<String> violations = HistoryChecker.check(history);
            double seconds = (System.nanoTime() - start) / NANOS_PER_SECOND;
            long keys = history.stream().map(Operation::key).distinct().count();
            return new Verdict(violations.isEmpty(), history.size(), keys, seconds, violations);
        }

        String text() {
            List<String> lines = new ArrayList<>(violations);
            String found = correct ? "no violation" : violations.size() + " violations";
            lines.add(String.format(
                    Locale.ROOT, "checked %,d operations of %,d keys in %.1f s: %s", operations, keys, seconds, found));
            return String.join(System.lineSeparator(), lines);
        }
    }
}
