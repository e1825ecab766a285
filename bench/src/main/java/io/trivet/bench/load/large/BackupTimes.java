package io.trivet.bench.load.large;

import io.trivet.bench.cluster.GrpcTarget;
import io.trivet.bench.cluster.ProcessGroup;
import io.trivet.bench.load.driver.Contender;
import io.trivet.bench.load.driver.Driver;
import io.trivet.bench.load.driver.Rounds;
import io.trivet.bench.load.report.Table;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.Unchecked;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.ToDoubleFunction;

/** How long a system's own tools take to save a backup, and to restore it on one node. */
record BackupTimes(double saveSeconds, double restoreSeconds, long fileBytes) {

    /**
     * Saves a backup, restores it while all contenders are frozen, and checks the objects on the restored node.
     *
     * @param scratch a directory that is deleted afterwards, unless something fails
     */
    static BackupTimes measure(Driver driver, Contender<GrpcTarget> contender, LargeStore store, Path scratch) {
        Path file = ProcessGroup.emptyDirectory(scratch, "file").resolve("backup");
        Duration save = contender.target().save(file);
        driver.freezeAll();
        GrpcTarget.Restored restored = contender.target().restore(file, scratch);
        try (GrpcTarget copy = restored.cluster()) {
            copy.awaitReady();
            store.verify(copy);
            copy.disconnect();
        }
        long bytes = file.toFile().length();
        Unchecked.run(() -> LocalCluster.deleteTree(scratch));
        return new BackupTimes(save.toMillis() / 1e3, restored.took().toMillis() / 1e3, bytes);
    }

    /** Formats the times of each system, and their ratios. */
    static String table(Rounds<BackupTimes> rounds) {
        return "\n" + line("save, seconds", rounds, BackupTimes::saveSeconds)
                + line("restore on one node, seconds", rounds, BackupTimes::restoreSeconds)
                + line("backup, MB", rounds, times -> times.fileBytes / 1e6);
    }

    private static String line(String title, Rounds<BackupTimes> rounds, ToDoubleFunction<BackupTimes> figure) {
        return Table.line(title, rounds, figure, "%,.1f") + Table.ratio(rounds, "trivet", "etcd", figure) + "\n";
    }
}
