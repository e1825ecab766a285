package io.trivet.server.raft.snapshot;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.raft.peer.FetchWindow;
import io.trivet.server.raft.peer.FetchWindow.Piece;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.checkpoint.CheckpointManifest.Part;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.commons.io.function.IOConsumer;

/**
 * The snapshot that the leader offers. It is read in pieces, of which several are in flight, also of different files.
 * After the leader has closed it, it can be read for another minute (see {@link OfferedSnapshot}). Used by one thread,
 * and not again after a failure.
 */
final class LeaderSnapshot {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Sends a request to the member that offers the snapshot. */
    @FunctionalInterface
    interface Sender {
        CompletableFuture<Message> send(GetFileRequest request, Duration timeout);
    }

    private final FetchWindow window;
    private final Sender sender;
    private final long readerId;

    /** The transfers with bytes that are not requested yet. */
    private final Queue<Transfer> unrequested = new ArrayDeque<>();

    /** @param uri as the leader sends it, such as {@code remote://10.0.0.1:7001/42} */
    LeaderSnapshot(Scheduler scheduler, String uri, Sender sender) {
        this.window = new FetchWindow(scheduler, TIMEOUT);
        this.sender = sender;
        this.readerId = Long.parseLong(uri.substring(uri.lastIndexOf('/') + 1));
    }

    /** Reads a snapshot through JRaft's client, from the address in the URI. */
    static LeaderSnapshot of(Scheduler scheduler, String uri, RaftClientService members) {
        int host = Snapshot.REMOTE_SNAPSHOT_URI_SCHEME.length();
        int port = uri.lastIndexOf(':') + 1;
        Endpoint leader = new Endpoint(
                uri.substring(host, port - 1), Integer.parseInt(uri.substring(port, uri.lastIndexOf('/'))));
        return new LeaderSnapshot(scheduler, uri, (request, timeout) -> {
            CompletableFuture<Message> response = new CompletableFuture<>();
            members.getFile(leader, request, (int) timeout.toMillis(), new RpcResponseClosureAdapter<>() {
                @Override
                public void run(Status status) {
                    if (status.isOk()) {
                        response.complete(getResponse());
                    } else {
                        response.completeExceptionally(new RemotingException(status.getErrorMsg()));
                    }
                }
            });
            return response;
        });
    }

    /** JRaft's metadata of the snapshot. */
    SnapshotMeta meta() throws IOException, RemotingException, InterruptedException {
        GetFileRequest request = request(Snapshot.JRAFT_SNAPSHOT_META_FILE, 0, Integer.MAX_VALUE);
        GetFileResponse whole = take(window.request(0, timeout -> sender.send(request, timeout)));
        return LocalSnapshotPbMeta.parseFrom(whole.getData()).getMeta();
    }

    /** The bytes of the checkpoint's manifest. */
    byte[] manifest() throws RemotingException, InterruptedException {
        ByteString bytes = ByteString.EMPTY;
        for (boolean isEof = false; !isEof; ) {
            GetFileResponse piece = take(send(CheckpointManifest.FILE_NAME, bytes.size(), window.pieceBytes()));
            bytes = bytes.concat(piece.getData());
            isEof = piece.getEof();
        }
        return bytes.toByteArray();
    }

    /** Queues the transfer of one of the snapshot's files, from an offset on. Transfers must be written in this order. */
    Transfer queue(Part part, long offset) {
        Transfer transfer = new Transfer(part, offset);
        if (offset < part.bytes()) {
            unrequested.add(transfer);
        }
        return transfer;
    }

    /** The rest of one file. */
    final class Transfer {
        private final Part part;
        private final Queue<Piece<Message>> inFlight = new ArrayDeque<>();
        private long requested;

        private Transfer(Part part, long offset) {
            this.part = part;
            this.requested = offset;
        }

        Part part() {
            return part;
        }

        /**
         * Appends the pieces to a file in their order, so that its size tells the next attempt where to resume.
         *
         * @param progress receives the length of each piece that is written, and may abort the copy with an exception
         * @throws RemotingException when the leader does not send the rest
         * @throws IOException when the file cannot be written
         */
        void appendTo(Path file, IOConsumer<Long> progress)
                throws IOException, RemotingException, InterruptedException {
            try (FileChannel out = Disk.createFile(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                for (fillWindow(); !inFlight.isEmpty(); fillWindow()) {
                    ByteString piece = take(inFlight.remove()).getData();
                    for (ByteBuffer bytes = piece.asReadOnlyByteBuffer(); bytes.hasRemaining(); ) {
                        out.write(bytes);
                    }
                    progress.accept((long) piece.size());
                }
                out.force(true);
            }
        }
    }

    private void fillWindow() {
        while (!unrequested.isEmpty()) {
            Transfer next = unrequested.element();
            long bytes = Math.min(window.pieceBytes(), next.part.bytes() - next.requested);
            if (!window.hasRoom(bytes)) {
                return;
            }
            next.inFlight.add(send(next.part.name(), next.requested, bytes));
            next.requested += bytes;
            if (next.requested == next.part.bytes()) {
                unrequested.remove();
            }
        }
    }

    /** @param name a file's name in the checkpoint's directory */
    private Piece<Message> send(String name, long offset, long bytes) {
        GetFileRequest request = request(DataFiles.STORE + "/" + name, offset, bytes);
        return window.request(bytes, timeout -> sender.send(request, timeout));
    }

    private GetFileRequest request(String name, long offset, long count) {
        return GetFileRequest.newBuilder()
                .setReaderId(readerId)
                .setFilename(name)
                .setOffset(offset)
                .setCount(count)
                .setReadPartly(true)
                .build();
    }

    private static GetFileResponse take(Piece<Message> piece) throws RemotingException, InterruptedException {
        try {
            Message response = piece.take();
            if (response instanceof GetFileResponse data) {
                return data;
            }
            throw new RemotingException(((ErrorResponse) response).getErrorMsg());
        } catch (ExecutionException e) {
            throw new RemotingException(e.getCause());
        }
    }
}
