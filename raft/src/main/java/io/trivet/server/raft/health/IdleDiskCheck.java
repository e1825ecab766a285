package io.trivet.server.raft.health;

import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the disk of an idle node, so that {@link DiskHealth} notices if it hangs. It sets the modification time of a
 * directory and syncs it. A frozen file system blocks the first, and a hanging device the second. Neither takes space.
 * Needs a thread of its own.
 */
final class IdleDiskCheck implements Runnable {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(IdleDiskCheck.class);

    private final DiskHealth health;
    private final Path directory;
    private long syncs;

    IdleDiskCheck(DiskHealth health, Path directory) {
        this.health = health;
        this.directory = directory;
    }

    /** Touches the disk unless the log has synced since the last call. */
    @Override
    public void run() {
        if (health.syncs() != syncs) {
            syncs = health.syncs();
            return;
        }
        health.idle().start();
        try {
            Files.setLastModifiedTime(directory, FileTime.from(Instant.now()));
            Disk.syncDirectory(directory);
        } catch (IOException e) { // not a hang; the log's next write decides whether the node can continue
            LOG.debug("the idle disk could not be tried", e);
        } finally {
            health.idle().stop();
        }
    }
}
