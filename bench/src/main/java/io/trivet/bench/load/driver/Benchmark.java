package io.trivet.bench.load.driver;

import com.google.errorprone.annotations.FormatMethod;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.options.ToolCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A command of {@code bin/bench} that measures systems with a {@link Driver}. */
public abstract class Benchmark implements ToolCommand {

    /** Where progress and results go. */
    protected PrintStream out = System.out;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "for the results and the nodes' directories; data/COMMAND by default, data/bench for run")
    private @Nullable Path report;

    /** @throws IllegalStateException when the measurement is not possible */
    protected abstract void measure(Driver driver) throws IOException;

    /** Returns the last line of a run without violations. */
    protected String verdict() {
        return "every response was right";
    }

    /** Prints a line of progress or of the result. */
    @FormatMethod
    protected final void print(String format, Object... values) {
        out.println(String.format(Locale.ROOT, format, values));
    }

    @Override
    public final int run(PrintStream out) throws IOException {
        this.out = out;
        Driver driver = new Driver();
        try (driver) {
            measure(driver);
        } catch (IllegalStateException e) {
            if (driver.violations().isEmpty()) { // a lost key also fails its call
                throw e;
            }
        }
        List<String> violations = driver.violations();
        violations.forEach(violation -> out.println("WRONG: " + violation));
        out.println(violations.isEmpty() ? verdict() : "a response was WRONG");
        return violations.isEmpty() ? CORRECT : VIOLATION;
    }

    /** Creates and returns the directory for the results and the nodes' directories. */
    protected final Path directory() {
        String command = getClass().getAnnotation(Command.class).name().replaceFirst(".* ", "");
        return Unchecked.get(
                () -> Files.createDirectories(ProjectRoot.output(report, command.equals("run") ? "bench" : command)));
    }
}
