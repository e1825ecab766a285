package io.trivet.bench.load.compare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** Measures how often per second the disk can sync, which limits group commit. */
final class SyncRate {

    private static final int BLOCK = 4 << 10;
    private static final Duration LENGTH = Duration.ofSeconds(2);

    private SyncRate() {}

    /** Returns the rate per second of 4 KiB appends to a new file in a directory, each followed by fdatasync. */
    static double measure(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, "sync", ".dat");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer block = ByteBuffer.allocateDirect(BLOCK);
            long start = System.nanoTime();
            int synced = 0;
            while (System.nanoTime() - start < LENGTH.toNanos()) {
                channel.write(block.clear());
                channel.force(false);
                synced++;
            }
            return synced / ((System.nanoTime() - start) / 1e9);
        } finally {
            Files.delete(file);
        }
    }
}
