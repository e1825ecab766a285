package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import io.trivet.server.folder.NodeIdentity;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.TokenVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a takeover to members, this node among them. Thread-safe; nothing blocks. */
final class TakeoverCalls {
    /** For an answer that needs no disk. A member that is silent for so long counts as lost. */
    static final Duration PATIENCE = Duration.ofSeconds(2);

    /** For an answer that needs the disk, which may have to read a whole log. */
    private static final Duration DISK_PATIENCE = Duration.ofSeconds(20);

    private static final byte[] NOTHING = {};

    /** {@link PeerTransport#ask} in a node. */
    interface Transport {
        CompletableFuture<PeerResponse> ask(Address to, Kind kind, byte[] body, Deadline deadline);
    }

    private final Scheduler scheduler;
    private final Transport transport;
    private final Address self;
    private final BiFunction<Kind, byte[], CompletableFuture<PeerResponse>> here;

    /** @param here answers for this node, which may not reach its own address from behind NAT */
    TakeoverCalls(
            Scheduler scheduler,
            Transport transport,
            Address self,
            BiFunction<Kind, byte[], CompletableFuture<PeerResponse>> here) {
        this.scheduler = scheduler;
        this.transport = transport;
        this.self = self;
        this.here = here;
    }

    /** Completes with null when the node does not answer in time, or is of an earlier release. */
    CompletableFuture<@Nullable Presence> presence(Address of, Deadline deadline) {
        return tryPresence(of, deadline).<@Nullable Presence>handle((presence, failure) -> presence);
    }

    /** The same for a node that takes no part in takeovers now. */
    static CompletableFuture<@Nullable Presence> presence(PeerTransport transport, Address of, Deadline deadline) {
        return decoded(of, transport.ask(of, Kind.PRESENCE, NOTHING, deadline), Presence::decode)
                .<@Nullable Presence>handle((presence, failure) -> presence);
    }

    /** The same, but fails with the reason; with a {@link RefusedException} if the node is of another cluster. */
    CompletableFuture<Presence> tryPresence(Address of, Deadline deadline) {
        return ask(of, Kind.PRESENCE, NOTHING, deadline, Presence::decode);
    }

    /** A node has understood a request, and refused it. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) {
            super(message, null, false, false);
        }
    }

    /** Whether a node answers as a member of this node's formation. Nodes of all releases do. */
    CompletableFuture<Boolean> isMember(Address at, Deadline deadline) {
        return ask(at, Kind.STATUS, NOTHING, deadline, body -> true).exceptionally(failure -> false);
    }

    /** @param token as in {@link OwnLog#report} */
    CompletableFuture<LogReport> report(Address of, @Nullable TokenVersion token) {
        ByteWriter body = new ByteWriter(64);
        if (token != null) {
            token.write(body);
        }
        return ask(of, Kind.REPORT_LOG, body.toBytes(), Deadline.after(DISK_PATIENCE, scheduler), LogReport::decode);
    }

    /** The token in the body of such a request. */
    static @Nullable TokenVersion token(byte[] body) {
        return body.length == 0
                ? null
                : TokenVersion.read(new ByteReader(ByteBuffer.wrap(body), "an operator's token"));
    }

    CompletableFuture<LogReport> ownReport() {
        return report(self, null);
    }

    /**
     * Has the source of a takeover decide it.
     *
     * @param bearer has the new formation
     * @return the source's presence afterwards; it may have followed another takeover before
     */
    CompletableFuture<Presence> decide(Address source, NodeIdentity bearer) {
        Deadline deadline = Deadline.after(DISK_PATIENCE, scheduler);
        return ask(source, Kind.TAKE_OVER, Presence.encode(bearer), deadline, Presence::decode);
    }

    /** Tells a member of the takeover that the source has decided. Completes with whether it has answered. */
    CompletableFuture<Boolean> tell(Address member, NodeIdentity source) {
        Deadline deadline = Deadline.after(PATIENCE, scheduler);
        return ask(member, Kind.TAKE_OVER, Presence.encode(source), deadline, body -> true)
                .exceptionally(failure -> false);
    }

    private interface Decoder<T> {
        T decode(byte[] body) throws IOException;
    }

    private <T> CompletableFuture<T> ask(Address to, Kind kind, byte[] body, Deadline deadline, Decoder<T> decoder) {
        CompletableFuture<PeerResponse> answer = to.equals(self) && kind.isOfTakeover()
                ? here.apply(kind, body)
                : transport.ask(to, kind, body, deadline);
        return decoded(to, answer, decoder);
    }

    private static <T> CompletableFuture<T> decoded(
            Address to, CompletableFuture<PeerResponse> answer, Decoder<T> decoder) {
        return answer.thenApply(response -> {
            try {
                if (response.result() == PeerResponse.Result.OK) {
                    return decoder.decode(response.body());
                }
            } catch (IOException e) {
                throw FailureException.unknown(to + " has answered something unreadable: " + e.getMessage());
            }
            throw new RefusedException(to + " has refused: " + response.message());
        });
    }
}
