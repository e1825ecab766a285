package io.trivet.server.cli.records;

import io.trivet.client.Lock;
import io.trivet.client.LockLostException;
import io.trivet.client.LockOptions;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.process.Program;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trivet lock}. */
@Command(
        name = "lock",
        description = {
            "Acquires a lock, runs a command while holding it, and exits with the command's exit code.",
            "The lock is released once the command and all its child processes have exited.",
            "Exits with 1, or --conflict-exit-code, if another client still holds the lock. If the lock is lost, it terminates the "
                    + "command and its child processes, and exits with 11."
        },
        footer = {
            "",
            "The command's environment has TRIVET_LOCK_KEY, the fencing token TRIVET_LOCK_TOKEN, and TRIVET_LOCK.",
            "To make a write conditional on the lock: curl -H \"Kv-Lock: $TRIVET_LOCK\" …"
        })
final class LockCommand extends RecordCommand {
    /**
     * The TTL is divided by this to get the command's grace period. A lock counts as lost when a tenth of its TTL is
     * left. Half of that is for the command to exit, and half for killing it.
     */
    private static final int GRACE_DIVISOR = 20;

    /**
     * How long the command's remaining child processes may run before the user is warned that the lock is kept for
     * them.
     */
    private static final Duration CHILD_WARNING_DELAY = Duration.ofSeconds(2);

    @Parameters(index = "0", paramLabel = "NAME", description = "the key of the lock, such as jobs/nightly")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String name;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "the command and its arguments, after \"--\"")
    private List<String> command = List.of();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = FlagConverter.Wait.class,
            description =
                    "how long to wait for the lock, such as 10s, or 0 not to wait; by default indefinitely, but 0 with --hold-at-least")
    private @Nullable Duration wait;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = FlagConverter.LockTime.class,
            description =
                    "the TTL, within which the lock expires if this process dies or loses contact; by default 30s")
    private Duration ttl = Duration.ofSeconds(30);

    @Option(
            names = "--value",
            paramLabel = "TEXT",
            description = "identifies the holder to other clients; by default host and process")
    private String value = System.getProperty("trivet.host", "localhost") + " pid "
            + ProcessHandle.current().pid();

    @Option(
            names = "--hold-at-least",
            paramLabel = "TIME",
            converter = FlagConverter.Time.class,
            description = "if the command exits sooner, leave the lock to expire this long after it was acquired")
    private Duration minHold = Duration.ZERO;

    @Option(
            names = "--conflict-exit-code",
            paramLabel = "N",
            converter = FlagConverter.Code.class,
            description = "the exit code if another client holds the lock; by default 1. With 0, nothing is printed")
    private long conflictExitCode = ExitCode.NEGATIVE.code();

    private int commandExitCode;

    LockCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected ExitCode run(TrivetClient client) throws Exception {
        requireLast(command);
        // The first request does not wait. Its response shows that the token is valid, so a 401 during the wait is
        // retried.
        Optional<Lock> lock = client.tryLock(name, Duration.ZERO, this::choose).or(() -> await(client));
        if (lock.isEmpty()) {
            if (conflictExitCode != 0) { // cron mails all output
                warn(Text.line(name) + " is locked" + holder(client));
            }
            return ExitCode.NEGATIVE;
        }
        try {
            lock.get().runWhileHeld(this::runCommand);
            return ExitCode.OK;
        } catch (LockLostException e) {
            String why = lock.get()
                    .renewalFailure()
                    .map(failure -> "; its renewal failed: " + ClientFailure.sentence(failure))
                    .orElse("");
            warn("the lock " + Text.line(name) + " was lost before the command exited" + why);
            return ExitCode.LOCK_LOST;
        }
    }

    /** With a minimum hold, the holder runs the job for all machines, so a waiter would only repeat it. */
    private Optional<Lock> await(TrivetClient client) {
        if (wait == null) {
            return minHold.isZero() ? Optional.of(client.lock(name, this::choose)) : Optional.empty();
        }
        return wait.isZero() ? Optional.empty() : client.tryLock(name, wait, this::choose);
    }

    private void choose(LockOptions options) {
        options.ttl(ttl).value(value).holdAtLeast(minHold);
    }

    private String holder(TrivetClient client) {
        try {
            return client.get(name)
                    .filter(record -> record.value().length > 0)
                    .map(record -> ", by " + terminal.shortLine(record.value()))
                    .orElse("");
        } catch (TrivetException e) { // as when the token may lock but not read
            return "";
        }
    }

    private void runCommand(Lock lock) throws InterruptedException {
        Map<String, String> environment = Map.of(
                "TRIVET_LOCK_KEY", lock.key(),
                "TRIVET_LOCK_TOKEN", String.valueOf(lock.token()),
                "TRIVET_LOCK", lock.header());
        try (Program program = Program.start(command, environment)) {
            awaitExit(program);
        } catch (IOException e) {
            warn(String.valueOf(e.getMessage()));
            commandExitCode = Program.exitCodeOf(e);
        }
    }

    private void awaitExit(Program program) throws InterruptedException {
        try {
            commandExitCode = program.waitFor();
            if (!program.awaitAll(CHILD_WARNING_DELAY)) {
                warn("the command has exited, but processes that it started still run; the lock is kept until then");
                program.awaitAll();
            }
        } catch (InterruptedException e) {
            program.terminate(ttl.dividedBy(GRACE_DIVISOR));
            throw e;
        }
    }

    @Override
    protected int number(ExitCode code) {
        return switch (code) {
            case OK -> commandExitCode;
            case NEGATIVE -> (int) conflictExitCode;
            default -> super.number(code);
        };
    }
}
