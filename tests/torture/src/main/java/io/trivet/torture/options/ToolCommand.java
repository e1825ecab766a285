package io.trivet.torture.options;

import java.io.IOException;
import java.io.PrintStream;

/** A picocli command of a tool. {@link CommandLines} sets its options, and runs it. */
public interface ToolCommand {
    /** The exit code when every check holds. */
    int CORRECT = 0;

    /** The exit code when a check has failed; the output says which. */
    int VIOLATION = 1;

    /** The exit code when the command could not run; one sentence says why. */
    int CANNOT_RUN = 2;

    /**
     * Checks the options against each other, and sets the defaults that depend on other options.
     *
     * @throws UsageException when they do not go together
     */
    default void complete() {}

    /** Runs the command, and returns its exit code. An exception means that it could not run. */
    int run(PrintStream out) throws IOException, InterruptedException;
}
