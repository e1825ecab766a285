package io.trivet.server.cli.records;

import io.trivet.client.OutcomeUnknownException;
import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.BackupException;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.options.BaseCommand;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.cli.options.FlagConverter;
import io.trivet.server.cli.process.StandardOutput.ClosedPipeException;
import io.trivet.server.config.ConfigException;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.text.Text;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base of the commands for records. */
public abstract class RecordCommand extends BaseCommand implements Callable<Integer> {
    /** The default content type for text. */
    public static final String TEXT_TYPE = "text/plain; charset=utf-8";

    /** No node accepts a larger value, whatever its configuration. */
    private static final int MAX_INPUT_BYTES = 16 << 20;

    protected final Terminal terminal;

    @Mixin
    private final Endpoints endpoints = new Endpoints();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = FlagConverter.Time.class,
            description = "how long to retry across the nodes, such as 500ms; by default 15s")
    private Duration timeout = Duration.ofSeconds(15);

    private ExitCode result = ExitCode.OK;

    protected RecordCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    /**
     * Does the work.
     *
     * @return {@link ExitCode#OK} or {@link ExitCode#NEGATIVE}
     */
    protected abstract ExitCode run(TrivetClient client) throws Exception;

    /** Connects, and does the work. A command that can do without the cluster overrides this. */
    protected ExitCode run() throws Exception {
        try (TrivetClient client = endpoints.connect(timeout)) {
            return run(client);
        }
    }

    @Override
    public final Integer call() throws BackupException, ConfigException {
        try {
            result = run();
            terminal.out().flush();
            return number(result);
        } catch (BackupException | ConfigException | CommandLine.ParameterException e) {
            throw e;
        } catch (OutcomeUnknownException e) {
            return fail(ExitCode.OUTCOME_UNKNOWN, ClientFailure.sentence(e));
        } catch (TrivetException e) {
            return fail(ExitCode.CLUSTER, ClientFailure.sentence(e));
        } catch (ClosedPipeException e) {
            return number(readerHasLeft());
        } catch (IOException e) {
            return fail(ExitCode.STORAGE, String.valueOf(e.getMessage()));
        } catch (Exception | Error e) {
            return fail(ExitCode.UNFORESEEN, e.toString());
        }
    }

    /**
     * Records the result. A closed pipe aborts the command at any write, so a result other than OK must be recorded
     * here before it is printed.
     */
    protected final ExitCode decide(ExitCode code) {
        result = code;
        return code;
    }

    /** The exit code after the reader has closed the pipe. */
    protected ExitCode readerHasLeft() {
        return result;
    }

    /** The process's exit code for a result. */
    protected int number(ExitCode code) {
        return code.code();
    }

    /** How long a call is retried. */
    protected final Duration timeout() {
        return timeout;
    }

    /** Refuses a command line in which this command's options have taken words from the user's command. */
    protected final void requireLast(List<String> command) {
        List<String> words = spec.commandLine().getParseResult().originalArgs();
        if (!words.subList(words.size() - command.size(), words.size()).equals(command)) {
            throw misuse("an option after the command may be meant for it; put those of " + spec.name()
                    + " first, and then --");
        }
    }

    private int fail(ExitCode code, String why) {
        warn(why);
        return code.code();
    }

    @Override
    protected final void warn(String message) {
        PrintWriter err = err();
        err.println("trivet: " + Text.visible(message, "\n\t")); // it may quote a file
        err.flush();
    }

    /** The bytes for an argument: standard input for -, a file's content for @FILE, or else the argument itself. */
    final byte[] input(String argument) {
        if (argument.equals("-")) {
            try {
                return read(terminal.in(), "standard input");
            } catch (IOException e) {
                throw misuse("cannot read standard input: " + Disk.reason(e));
            }
        } else if (argument.startsWith("@")) {
            Path file = Path.of(argument.substring(1));
            try (InputStream in = Files.newInputStream(file)) {
                return read(in, file.toString());
            } catch (IOException e) {
                throw misuse("cannot read " + file + ": " + Disk.reason(e));
            }
        }
        return argument.getBytes(StandardCharsets.UTF_8);
    }

    private byte[] read(InputStream in, String name) throws IOException {
        byte[] bytes = in.readNBytes(MAX_INPUT_BYTES + 1);
        if (bytes.length > MAX_INPUT_BYTES) {
            throw misuse(name + " has more than " + (MAX_INPUT_BYTES >> 20) + " MiB, which no node accepts");
        }
        return bytes;
    }
}
