package io.trivet.server.cli.options;

import io.trivet.server.failure.ExitCode;
import java.util.concurrent.Callable;

/** A command that succeeds unless it throws. The exception determines the exit code. */
public abstract class ToolCommand extends BaseCommand implements Callable<Integer> {
    /** Does the work. */
    protected abstract void run() throws Exception;

    @Override
    public final Integer call() throws Exception {
        run();
        return ExitCode.OK.code();
    }
}
