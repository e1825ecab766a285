package io.trivet.server.migrate;

import io.trivet.server.text.Sizes;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reports a migration's progress, results and warnings to the operator. */
final class MigrationReport {
    private final Consumer<String> lines;
    private final Consumer<String> warnings;
    private final Predicate<String> progress;
    private String lastProgress = "";
    private String lastWarning = "";
    private long copiedBytes;
    private long keysLeft;
    private boolean hasCaughtUp;

    MigrationReport(Consumer<String> lines, Consumer<String> warnings, Predicate<String> progress) {
        this.lines = lines;
        this.warnings = warnings;
        this.progress = progress;
    }

    void say(String line) {
        lines.accept(line);
    }

    /** Prints a warning, unless it repeats the previous one. */
    void warn(String line) {
        if (!line.equals(lastWarning)) {
            warnings.accept(line);
        }
        lastWarning = line;
        lastProgress = "";
    }

    /** Begins the countdown of a copy or a comparison. */
    void expect(long keys) {
        keysLeft = keys;
    }

    void copying(Difference page) {
        keysLeft = Math.max(0, keysLeft - page.keys());
        copiedBytes += page.records().stream()
                .mapToLong(record -> record.getKey().size() + record.getValue().size())
                .sum();
        progress("copying: " + Sizes.format(copiedBytes) + " so far, " + keysLeft + " keys to go");
    }

    void comparing(Difference page) {
        keysLeft = Math.max(0, keysLeft - page.keys());
        progress("comparing: " + keysLeft + " keys to go");
    }

    /** @param newest etcd's revision */
    void following(long revision, long newest) {
        if (revision >= newest && !hasCaughtUp) {
            hasCaughtUp = true;
            say("all records are copied. Stop the programs that write to etcd, then run this command with --finish");
        }
        progress("following: revision " + revision + ", lag " + Math.max(0, newest - revision) + " revisions");
    }

    private void progress(String line) {
        if (!line.equals(lastProgress) && progress.test(line)) {
            lastProgress = line;
            lastWarning = "";
        }
    }
}
