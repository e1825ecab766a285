package io.trivet.bench.load.measure;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.options.ToolCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A command of {@code bin/bench} that measures, and has a directory for its output. */
public abstract class Measurement implements ToolCommand {
    /** Where progress and results go. */
    protected PrintStream out = System.out;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "for the results and the nodes' directories; data/COMMAND by default, data/bench for run")
    private @Nullable Path report;

    /**
     * Measures.
     *
     * @return whether every response was right
     * @throws IllegalStateException when the measurement is not possible
     */
    protected abstract boolean measure() throws IOException;

    @Override
    public final int run(PrintStream out) throws IOException {
        this.out = out;
        return measure() ? CORRECT : VIOLATION;
    }

    /** The directory for the results and the nodes' directories. */
    protected final Path report() {
        String command = getClass().getAnnotation(Command.class).name();
        return ProjectRoot.output(report, command.equals("run") ? "bench" : command);
    }
}
