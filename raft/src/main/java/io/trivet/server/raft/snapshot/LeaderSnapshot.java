package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.directory.DataFiles;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.commons.io.function.IOConsumer;

/**
 * The snapshot that the leader offers, which is read part by part. After the leader has closed it, it
 * can be read for another minute (see {@link OfferedSnapshot}). Used by one thread.
 */
final class LeaderSnapshot {
    private static final int TIMEOUT_MILLIS = 10_000;

    private static final int SMALLEST_PART = 64 << 10;

    /**
     * A part that occupies the link for longer is followed by a smaller one. The leader's heartbeats are queued after
     * it, and this node would take the leader for dead.
     */
    private static final long LONGEST_TRANSFER = Duration.ofMillis(500).toNanos();

    /** Sends a request to the member that offers the snapshot. */
    @FunctionalInterface
    interface Sender {
        Future<? extends Message> send(GetFileRequest request, int timeoutMillis);
    }

    private final Scheduler scheduler;
    private final Sender sender;
    private final long readerId;
    private int partBytes = SMALLEST_PART;
    private long latency = Long.MAX_VALUE;

    /** @param uri as the leader sends it, such as {@code remote://10.0.0.1:7001/42} */
    LeaderSnapshot(Scheduler scheduler, String uri, Sender sender) {
        this.scheduler = scheduler;
        this.sender = sender;
        this.readerId = Long.parseLong(uri.substring(uri.lastIndexOf('/') + 1));
    }

    /** Reads a snapshot through JRaft's client, from the address in the URI. */
    static LeaderSnapshot of(Scheduler scheduler, String uri, RaftClientService members) {
        int host = Snapshot.REMOTE_SNAPSHOT_URI_SCHEME.length();
        int port = uri.lastIndexOf(':') + 1;
        Endpoint leader = new Endpoint(
                uri.substring(host, port - 1), Integer.parseInt(uri.substring(port, uri.lastIndexOf('/'))));
        return new LeaderSnapshot(
                scheduler, uri, (request, timeout) -> members.getFile(leader, request, timeout, null));
    }

    /** JRaft's metadata of the snapshot. */
    SnapshotMeta meta() throws IOException, RemotingException, InterruptedException {
        GetFileResponse whole = read(Snapshot.JRAFT_SNAPSHOT_META_FILE, 0, Integer.MAX_VALUE);
        return LocalSnapshotPbMeta.parseFrom(whole.getData()).getMeta();
    }

    /** The bytes of the checkpoint's manifest. */
    byte[] manifest() throws RemotingException, InterruptedException {
        ByteString bytes = ByteString.EMPTY;
        for (boolean isEof = false; !isEof; ) {
            GetFileResponse part = next(CheckpointManifest.FILE_NAME, bytes.size());
            bytes = bytes.concat(part.getData());
            isEof = part.getEof();
        }
        return bytes.toByteArray();
    }

    /**
     * Appends to a file what it lacks of one of the snapshot's files.
     *
     * @param name the file's name in the checkpoint's directory
     * @param progress receives the length of each part that is written, and may abort the copy with an exception
     * @throws RemotingException when the leader does not send the rest
     * @throws IOException when the file cannot be written
     */
    void append(String name, Path file, IOConsumer<Long> progress)
            throws IOException, RemotingException, InterruptedException {
        try (FileChannel out = Disk.createFile(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            boolean isEof = false;
            while (!isEof) {
                GetFileResponse part = next(name, out.size());
                for (ByteBuffer bytes = part.getData().asReadOnlyByteBuffer(); bytes.hasRemaining(); ) {
                    out.write(bytes);
                }
                progress.accept((long) part.getData().size());
                isEof = part.getEof();
            }
            out.force(true);
        }
    }

    private GetFileResponse next(String name, long offset) throws RemotingException, InterruptedException {
        long begun = scheduler.nanoTime();
        GetFileResponse part = read(DataFiles.STORE + "/" + name, offset, partBytes);
        long took = scheduler.nanoTime() - begun;
        latency = Math.min(latency, took);
        if (took - latency > LONGEST_TRANSFER) {
            partBytes = Math.max(partBytes / 2, SMALLEST_PART);
        } else if (took - latency < LONGEST_TRANSFER / 2) {
            partBytes = Math.min(partBytes * 2, Snapshots.PART_BYTES);
        }
        return part;
    }

    private GetFileResponse read(String name, long offset, long count) throws RemotingException, InterruptedException {
        GetFileRequest request = GetFileRequest.newBuilder()
                .setReaderId(readerId)
                .setFilename(name)
                .setOffset(offset)
                .setCount(count)
                .setReadPartly(true)
                .build();
        try {
            Message response = sender.send(request, TIMEOUT_MILLIS).get();
            if (response instanceof GetFileResponse part) {
                return part;
            }
            throw new RemotingException(((ErrorResponse) response).getErrorMsg());
        } catch (ExecutionException e) {
            throw new RemotingException(e.getCause());
        }
    }
}
