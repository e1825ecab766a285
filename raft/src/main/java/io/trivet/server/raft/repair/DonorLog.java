package io.trivet.server.raft.repair;

import io.trivet.server.raft.peer.FetchWindow;
import io.trivet.server.raft.peer.FetchWindow.Piece;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Reads another member's log for a {@link LogCopy}, and reads ahead as far as a {@link FetchWindow} allows. Used by one
 * thread, which it blocks.
 *
 * <p>The member ends a batch by its size, so where the next ones begin is a guess from the last. A wrong guess costs only
 * time: batches overlap, or the gap between them is fetched. Each result comes from one batch, so that its records were
 * consecutive in the member's log.
 */
final class DonorLog {
    /** Sends a request for the batch that begins at an index. */
    @FunctionalInterface
    interface Sender {
        CompletableFuture<List<byte[]>> send(long from, Duration timeout);
    }

    private final FetchWindow window;
    private final long lastIndex;
    private final Sender sender;

    /** The batches in flight, by their first index. */
    private final NavigableMap<Long, Piece<List<byte[]>>> ahead = new TreeMap<>();

    /** The size of the last full batch; 0 before the first. */
    private long batchBytes;

    private boolean hasFailed;

    /** @param lastIndex where the copy ends */
    DonorLog(FetchWindow window, long lastIndex, Sender sender) {
        this.window = window;
        this.lastIndex = lastIndex;
        this.sender = sender;
    }

    /** Reads as a {@link LogCopy.Reader}. Always empty once a request has failed, so that a silent member delays a copy only once. */
    List<byte[]> read(long from) throws InterruptedException {
        if (hasFailed) {
            return List.of();
        }
        try {
            while (!ahead.isEmpty() && ahead.firstKey() <= from) {
                Map.Entry<Long, Piece<List<byte[]>>> first = ahead.pollFirstEntry();
                List<byte[]> batch = first.getValue().take();
                long skipped = from - first.getKey();
                if (skipped + 1 < batch.size()) {
                    readAhead(first.getKey(), batch);
                    return batch.subList((int) skipped, batch.size());
                }
            }
            List<byte[]> batch = request(from).take();
            if (batch.size() > 1) {
                readAhead(from, batch);
            }
            return batch;
        } catch (ExecutionException e) {
            hasFailed = true;
            return List.of();
        }
    }

    /** The next batch must begin with the last record of this one. Later ones overlap more, in case they are shorter. */
    private void readAhead(long from, List<byte[]> batch) throws ExecutionException, InterruptedException {
        long bytes = batch.stream().mapToLong(record -> record.length).sum();
        if (bytes < Donor.BATCH_BYTES) {
            return; // the log ends or has a gap here, so this batch says nothing about the size of others
        }
        long end = from + batch.size() - 1;
        if (batchBytes == 0 && end < lastIndex) {
            request(0).take(); // no log has this index, so the window learns the round trip
        }
        batchBytes = bytes;
        int stride = batch.size() - 1 - batch.size() / 8;
        for (long next = ahead.isEmpty() ? end : Math.max(end, ahead.lastKey() + stride);
                next < lastIndex && window.hasRoom(batchBytes);
                next += stride) {
            ahead.put(next, request(next));
        }
    }

    private Piece<List<byte[]>> request(long from) {
        return window.request(batchBytes, timeout -> sender.send(from, timeout));
    }
}
