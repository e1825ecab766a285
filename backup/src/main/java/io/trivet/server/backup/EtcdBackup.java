package io.trivet.server.backup;

import io.trivet.etcd.StoredAccounts;
import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.etcdfile.EtcdFile;
import io.trivet.server.etcdfile.EtcdFileException;
import io.trivet.server.etcdfile.EtcdImport;
import io.trivet.server.etcdfile.RecordLimits;
import io.trivet.statemachine.AuditReport;
import io.trivet.statemachine.Store;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A snapshot of etcd, or the file {@code member/snap/db} of a member. Its store has no history.
 *
 * @param state see {@link RunningEtcd#state}
 * @param hasDigest whether the file ends with its digest, as a snapshot does
 * @param limits the limits that its current records must meet
 */
public record EtcdBackup(
        Path path,
        long bytes,
        String digest,
        long state,
        boolean hasDigest,
        EtcdFile.Summary summary,
        StoredAccounts accounts,
        RecordLimits limits)
        implements Restorable {

    private interface Reading<T> {
        T of(EtcdFile file) throws IOException, BackupException;
    }

    static EtcdBackup verify(Path path, RecordLimits limits, Progress progress) throws BackupException {
        try {
            long state = RunningEtcd.state(path);
            return read(path, state, file -> {
                String digest = file.verify(progress.begin("verified"));
                return new EtcdBackup(
                        path,
                        Files.size(path),
                        digest,
                        state,
                        file.hasDigest(),
                        file.summary(),
                        file.accounts(),
                        limits);
            });
        } catch (IOException e) {
            throw Kind.NOT_A_BACKUP.failed("cannot read " + path, e);
        }
    }

    /**
     * Reads the file, unless an etcd is using it. The file of a running member may look corrupt, or look intact and
     * lack writes, so this checks for a running etcd both before the read and after it, whatever its outcome.
     */
    private static <T> T read(Path path, long state, Reading<T> reading) throws IOException, BackupException {
        try (FileChannel channel = FileChannel.open(path)) {
            boolean mayBeCopy = !EtcdFile.hasDigest(channel);
            RunningEtcd.requireNone(path, state);
            try {
                T result = reading.of(new EtcdFile(channel));
                RunningEtcd.requireNone(path, state);
                return result;
            } catch (EtcdFileException e) {
                RunningEtcd.requireNone(path, state);
                String advice = mayBeCopy && e.isCorrupt()
                        ? ". If it was copied while etcd ran, use etcdctl snapshot save instead"
                        : "";
                throw Kind.NOT_A_BACKUP.because("etcd's file " + path + " " + e.getMessage() + advice, e);
            }
        }
    }

    @Override
    public String origin() {
        return digest + "-import" + EtcdImport.VERSION;
    }

    @Override
    public long revision() {
        return summary.revision();
    }

    @Override
    public long storeBytes() {
        return bytes;
    }

    @Override
    public String clusterId() {
        return "etcd";
    }

    @Override
    public String description() {
        String keys = summary.keys().isPresent() ? summary.keys().getAsLong() + " keys" : "the keys";
        return keys + " of etcd at revision " + revision();
    }

    @Override
    public List<String> extract(Path directory, LongConsumer progress, Consumer<Path> extracted)
            throws BackupException {
        try (Store store = Store.open(directory, clusterId(), StoppedNode.STORE)) {
            return read(path, state, file -> {
                List<String> warnings = EtcdImport.run(file, revision(), limits, store, progress);
                if (!file.verify(read -> {}).equals(digest)) {
                    throw Kind.NOT_A_BACKUP.because(path + " has changed while it was read; stop what writes to it");
                }
                return warnings;
            });
        } catch (IOException e) {
            throw Kind.NOT_A_BACKUP.failed("cannot read " + path, e);
        }
    }

    @Override
    public boolean describes(AuditReport store) {
        return store.revision() == revision() && store.keys() == summary.keys().orElse(store.keys());
    }
}
