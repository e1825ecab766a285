package io.trivet.server.backup;

import io.trivet.server.backup.BackupException.Kind;
import io.trivet.server.migration.EtcdFile;
import io.trivet.server.migration.EtcdFileException;
import io.trivet.server.migration.EtcdImport;
import io.trivet.server.migration.RecordLimits;
import io.trivet.statemachine.AuditReport;
import io.trivet.statemachine.Store;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/**
 * A snapshot of etcd, or the file {@code member/snap/db} of a member. Its store has no history.
 *
 * @param hasDigest whether the file has its digest at its end, as a snapshot has
 * @param limits for its current records
 */
public record EtcdBackup(
        Path path, long bytes, String digest, boolean hasDigest, EtcdFile.Summary summary, RecordLimits limits)
        implements Restorable {

    static EtcdBackup verify(Path path, RecordLimits limits, Progress progress) throws BackupException {
        try (FileChannel channel = FileChannel.open(path)) {
            EtcdFile file = new EtcdFile(channel);
            String digest = file.verify(progress.begin("verified"));
            return new EtcdBackup(path, channel.size(), digest, file.hasDigest(), file.summary(), limits);
        } catch (IOException e) {
            throw failed(path, e);
        }
    }

    private static BackupException failed(Path path, IOException e) {
        return e instanceof EtcdFileException
                ? Kind.NOT_A_BACKUP.because("etcd's file " + path + " " + e.getMessage(), e)
                : Kind.NOT_A_BACKUP.failed("cannot read " + path, e);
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

    /** A member that still runs changes its file, so the digest is compared again. */
    @Override
    public void extract(Path directory, LongConsumer progress) throws BackupException {
        try (FileChannel channel = FileChannel.open(path);
                Store store = Store.open(directory, clusterId(), StoppedNode.STORE)) {
            EtcdFile file = new EtcdFile(channel);
            EtcdImport.run(file, revision(), limits, store, progress);
            if (!file.verify(read -> {}).equals(digest)) {
                throw Kind.NOT_A_BACKUP.because(
                        path + " has changed while it was read; stop that etcd, or use migrate");
            }
        } catch (IOException e) {
            throw failed(path, e);
        }
    }

    @Override
    public boolean describes(AuditReport store) {
        return store.revision() == revision() && store.keys() == summary.keys().orElse(store.keys());
    }
}
