package io.trivet.server.backup;

import io.trivet.client.TrivetClient;
import io.trivet.client.TrivetException;
import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.backup.Target.Saved;
import io.trivet.server.text.Durations;
import io.trivet.statemachine.checkpoint.VerifyingStream;
import io.trivet.statemachine.command.StoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A backup from the first node that provides one.
 *
 * @param connect creates a client that uses only the given node
 * @param timeout how long a node may send nothing, and how long all may be busy
 * @param isStale whether a node may provide the backup without a quorum
 */
public record ClusterBackup(
        List<URI> nodes,
        Function<URI, TrivetClient> connect,
        Duration timeout,
        boolean isStale,
        Consumer<String> warnings) {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Takes the backup of one node. */
    public interface Attempt<T> {
        T from(Source node) throws BackupException;
    }

    public Saved save(Attempt<Saved> attempt) throws BackupException, InterruptedException {
        return fromFirstNode(attempt, () -> false);
    }

    /**
     * Writes the backup to a pipe. No other node is tried once the first bytes are written. They cannot be taken back, so
     * the program that reads the pipe must check the exit code.
     */
    public void writeTo(OutputStream pipe) throws BackupException, InterruptedException {
        VerifyingStream out = new VerifyingStream(pipe);
        fromFirstNode(
                node -> {
                    try {
                        node.writeTo(out);
                        out.verify();
                        out.flush();
                        return out;
                    } catch (IOException e) {
                        throw Kind.DISK.because("cannot write to standard output: " + e.getMessage(), e);
                    } catch (StoreException e) {
                        throw node.blame().because(e);
                    }
                },
                () -> !out.isEmpty());
    }

    /** @param isFinal whether no other node may be asked after a failure */
    private <T> T fromFirstNode(Attempt<T> attempt, BooleanSupplier isFinal)
            throws BackupException, InterruptedException {
        List<URI> asked = nodes;
        long begun = System.nanoTime();
        while (true) {
            List<URI> busy = new ArrayList<>();
            BackupException last = null;
            for (URI node : asked) {
                if (last != null && !isBusy(last)) {
                    warnings.accept(last.getMessage() + "; asking the next node");
                }
                try (TrivetClient client = connect.apply(node)) {
                    return attempt.from(
                            new NodeBackup(node, client, timeout, isStale ? age -> warnOfAge(node, age) : null));
                } catch (BackupException e) {
                    if (e.kind() != Kind.NODE || isFinal.getAsBoolean()) {
                        throw e;
                    } else if (isBusy(e)) {
                        busy.add(node);
                    }
                    last = e;
                }
            }
            if (busy.isEmpty() || System.nanoTime() - begun > timeout.toNanos()) {
                throw Objects.requireNonNull(last);
            }
            Thread.sleep(PAUSE.toMillis());
            asked = busy;
        }
    }

    /** Whether the node refused because it is making another backup; it makes one at a time. */
    private static boolean isBusy(BackupException failure) {
        return failure.getCause() instanceof TrivetException refusal
                && refusal.code().equals("backup_running");
    }

    private void warnOfAge(URI node, Optional<Duration> age) {
        if (age.isPresent()) {
            warnings.accept(
                    "the backup of " + node + " may lack the writes of the last " + Durations.format(age.get()));
        } else {
            warnings.accept(node + " has had no leader since its start, so its backup may lack any number of writes;"
                    + " compare its revision with that of the others");
        }
    }
}
