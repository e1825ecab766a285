package io.trivet.server.cli.options;

import com.google.errorprone.annotations.FormatMethod;
import java.io.PrintWriter;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base of all commands: {@code --help}, {@code --version}, its output, and a way to reject its command line. */
@Command(mixinStandardHelpOptions = true, versionProvider = VersionProvider.class)
public abstract class BaseCommand {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    protected CommandSpec spec;

    /** Standard output. */
    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** Standard error. */
    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Writes a line to standard output, and flushes it. */
    protected final void print(String line) {
        out().println(line);
        out().flush();
    }

    /** Writes to standard output, independent of the locale, and flushes it. */
    @FormatMethod
    protected final void printf(String format, Object... values) {
        out().printf(Locale.ROOT, format, values).flush();
    }

    /** Writes a message that is not part of the result to standard error. */
    protected void warn(String message) {
        out().flush();
        err().println("trivet: " + message);
        err().flush();
    }

    /** Returns the exception to throw for an invalid command line. */
    protected final ParameterException misuse(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
