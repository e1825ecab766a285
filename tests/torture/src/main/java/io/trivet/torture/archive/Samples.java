package io.trivet.torture.archive;

import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Unchecked;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import java.util.stream.LongStream;

/**
 * Linearizable backups of running nodes, which show what the cluster had at some log indexes. Unlike a check, a backup adds no entry to
 * the log, whose last one the fault {@code quiet} has chosen. Thread-safe.
 */
public final class Samples {
    private static final String LOG = "/v1/log?consistency=stale";

    /** A leader's threads read the clock before they append, so an entry may have an earlier time than those just before it. */
    private static final int TIMED_ENTRIES = 4;

    /** @param proposed the latest time of the backup's last entries; empty if the node did not report it */
    record Sample(Backup backup, Optional<Instant> proposed) {}

    private final Path directory;
    private final AtomicInteger numbers = new AtomicInteger();
    private final List<Sample> all = new CopyOnWriteArrayList<>();

    public Samples(Path directory) {
        this.directory = Unchecked.get(() -> Files.createDirectories(directory));
    }

    /** Empty when the node sends no backup now. */
    public Optional<Backup> take(NodeProcess node) {
        return get(node, "/v1/snapshot").map(bytes -> {
            Path file = directory.resolve(numbers.incrementAndGet() + "-" + node.id() + ".trivet");
            Backup backup = Backup.of(Unchecked.get(() -> Files.write(file, bytes)));
            all.add(new Sample(backup, proposedUntil(node, backup.index())));
            return backup;
        });
    }

    private static Optional<Instant> proposedUntil(NodeProcess node, long index) {
        return logTime(node, index)
                .map(last -> LongStream.range(Math.max(1, index - TIMED_ENTRIES), index)
                        .mapToObj(entry -> logTime(node, entry).orElse(last))
                        .reduce(last, BinaryOperator.maxBy(Comparator.naturalOrder())));
    }

    private static Optional<Instant> logTime(NodeProcess node, long index) {
        return get(node, LOG + "&after=" + index).flatMap(page -> proposed(ByteBuffer.wrap(page), index));
    }

    private static Optional<byte[]> get(NodeProcess node, String path) {
        return node.responsive() && node.client().call("GET", path) instanceof Reply.Response response && response.ok()
                ? Optional.of(response.body())
                : Optional.empty();
    }

    /**
     * A log page describes the entry before it. That follows the page's version, two strings, three numbers and its
     * flags.
     */
    private static Optional<Instant> proposed(ByteBuffer page, long index) {
        int at = 1;
        for (int text = 0; text < 2; text++) {
            at += Integer.BYTES + page.getInt(at);
        }
        at += 3 * Long.BYTES + 1;
        return page.getLong(at) == index
                ? Optional.of(Instant.ofEpochMilli(page.getLong(at + 2 * Long.BYTES)))
                : Optional.empty();
    }

    /** All samples, oldest first. */
    List<Sample> all() {
        return List.copyOf(all);
    }
}
