package io.trivet.server.raft.peer;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.transport.Message;
import io.trivet.server.transport.OldPeerException;
import io.trivet.server.transport.PeerConnection;
import io.trivet.server.transport.PeerConnections;
import io.trivet.server.transport.UnsentException;
import io.trivet.server.transport.WrongPeerException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends {@link PeerRequest}s to other members. It has connections of its own, so that forwarded
 * writes never queue behind log replication. A request is sent at most once. Thread-safe; nothing blocks.
 */
public final class PeerTransport {
    private final String clusterId;
    private volatile String group = "";
    private final PeerConnections connections;
    private final Semaphore unconnected;
    private final Map<Address, Peer> members = new ConcurrentHashMap<>();

    /** The node at an address. */
    private static final class Peer {
        private final PeerConnection connection;
        /** Why the last request got no response; empty if it got one. */
        private volatile String trouble = "";

        /** See {@link PeerTransport#isAbsent}. */
        private volatile boolean isAbsent;

        Peer(PeerConnection connection) {
            this.connection = connection;
        }

        void setTrouble(String newTrouble) {
            if (!trouble.equals(newTrouble)) {
                trouble = newTrouble;
            }
        }
    }

    /**
     * @param clusterId is sent with requests before admission
     * @param maxUnconnected how many requests may wait for a connection
     * @param connections are closed by the caller, not here
     */
    PeerTransport(String clusterId, int maxUnconnected, PeerConnections connections) {
        this.clusterId = clusterId;
        this.unconnected = new Semaphore(maxUnconnected);
        this.connections = connections;
    }

    /** Sets the Raft group that requests carry from now on. */
    public void admitted(String toGroup) {
        group = toGroup;
    }

    /**
     * Sends a request and decodes the response. Fails like {@link #ask(Address, PeerRequest.Kind, byte[], Deadline)} or
     * {@link Question#read}.
     */
    public <T> CompletableFuture<T> ask(Address to, Question<T> question, Deadline deadline) {
        return ask(to, question.kind(), question.body(), deadline).thenApply(response -> question.read(to, response));
    }

    /**
     * Why the nodes at these addresses did not respond to their last requests; empty if they did, or were sent none.
     */
    public String troubles(Collection<Address> at) {
        return at.stream()
                .map(members::get)
                .filter(peer -> peer != null && !peer.trouble.isEmpty())
                .map(peer -> peer.trouble)
                .collect(Collectors.joining("; "));
    }

    /**
     * Whether the last request to an address has shown that no running member is there: there was no connection, or another node has
     * responded, or one that is starting. A request without a response shows nothing, as the member may be busy.
     */
    public boolean isAbsent(Address at) {
        Peer peer = members.get(at);
        return peer != null && peer.isAbsent;
    }

    /**
     * Sends a request. The future completes with a response whose result is OK or REFUSED. It fails with
     * {@link Failure.Unavailable} when the request was certainly not carried out, and otherwise with
     * {@link Failure.Unknown}. It fails soon after the deadline, which, if extendable, is extended while the connection
     * transfers data. It usually completes on an I/O thread, which must not be blocked. Only a {@code PRESENCE} request
     * may fail with a {@link WrongPeerException}: a takeover must know which nodes run. Only an {@code INTRODUCE} request may
     * fail with an {@link OldPeerException}.
     */
    public CompletableFuture<PeerResponse> ask(Address to, PeerRequest.Kind kind, byte[] body, Deadline deadline) {
        Peer peer = peer(to);
        if (peer.connection.isVerified()) {
            return send(peer, kind, body, deadline);
        }
        if (!unconnected.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    FailureException.unavailable(Cause.OVERLOADED, "too many requests wait for a connection to " + to));
        }
        return send(peer, kind, body, deadline).whenComplete((reply, failure) -> unconnected.release());
    }

    private Peer peer(Address at) {
        return members.computeIfAbsent(
                at,
                member ->
                        new Peer(connections.to(member.host(), member.port(), () -> {}, () -> members.remove(member))));
    }

    /** Asks for a part of a snapshot as JRaft does, for a node whose Raft does not run. */
    public CompletableFuture<com.google.protobuf.Message> getFile(
            Address from, GetFileRequest request, Duration timeout) {
        CompletableFuture<Message> reply = new CompletableFuture<>();
        peer(from).connection.ask(MessageCodec.encode(request), timeout, (message, failure) -> {
            if (message == null) {
                reply.completeExceptionally(Objects.requireNonNull(failure));
            } else {
                reply.complete(message);
            }
        });
        return reply.thenApply(message -> (com.google.protobuf.Message) MessageCodec.decodeResponse(message));
    }

    private CompletableFuture<PeerResponse> send(Peer peer, PeerRequest.Kind kind, byte[] body, Deadline deadline) {
        PeerRequest request = new PeerRequest(
                kind, kind.isBeforeAdmission() ? clusterId : group, Math.max(1, deadline.remainingMillis()), body);
        CompletableFuture<PeerResponse> reply = new CompletableFuture<>();
        peer.connection.ask(MessageCodec.encode(request), deadline, (message, failure) -> {
            peer.setTrouble(failure == null ? "" : String.valueOf(failure.getMessage()));
            if (failure instanceof UnsentException) {
                peer.isAbsent = true;
            }
            if ((failure instanceof WrongPeerException && kind == PeerRequest.Kind.PRESENCE)
                    || (failure instanceof OldPeerException && kind == PeerRequest.Kind.INTRODUCE)) {
                reply.completeExceptionally(failure);
                return;
            }
            try {
                PeerResponse response = toResponse(message, failure);
                boolean isForeign = response.result() == PeerResponse.Result.REFUSED
                        && response.reason().isEmpty();
                if (isForeign) { // it belongs to another cluster, or cannot read the request
                    peer.setTrouble(peer.connection + " says: " + response.message());
                }
                boolean isAbsent = isForeign || response.reason().equals(Cause.STARTING.name());
                if (peer.isAbsent != isAbsent && !kind.isBeforeAdmission()) { // any node responds to those
                    peer.isAbsent = isAbsent;
                }
                reply.complete(response.orThrow());
            } catch (RuntimeException | Error e) {
                reply.completeExceptionally(e);
            }
        });
        return reply;
    }

    private static PeerResponse toResponse(@Nullable Message message, @Nullable Throwable failure) {
        if (failure instanceof UnsentException) {
            throw FailureException.noLeader(String.valueOf(failure.getMessage()));
        }
        if (message == null) {
            throw FailureException.unknown(
                    String.valueOf(Objects.requireNonNull(failure).getMessage()));
        }
        if (!(MessageCodec.decodeResponse(message) instanceof PeerResponse response)) {
            throw FailureException.unknown("a member sent an unexpected response");
        }
        return response;
    }
}
