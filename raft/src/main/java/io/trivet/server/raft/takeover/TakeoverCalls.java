package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.raft.belonging.PresenceReport;
import io.trivet.server.raft.peer.PeerRequest.Kind;
import io.trivet.server.raft.peer.PeerResponse;
import io.trivet.server.raft.peer.PeerTransport;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.Responses;
import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.TokenVersion;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a takeover to members, this node among them. Thread-safe; nothing blocks.
 *
 * @param here responds for this node, which may not reach its own address from behind NAT
 */
record TakeoverCalls(
        Scheduler scheduler,
        Transport transport,
        Address self,
        BiFunction<Kind, byte[], CompletableFuture<PeerResponse>> here) {
    /** The timeout of a response that needs no disk. A member that is silent for this long counts as lost. */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The timeout of a response that needs the disk, and may have to read a whole log. */
    static final Duration DISK_TIMEOUT = Duration.ofSeconds(20);

    /** {@link PeerTransport#ask} in a node. */
    interface Transport {
        CompletableFuture<PeerResponse> ask(Address to, Kind kind, byte[] body, Deadline deadline);
    }

    /** Fails when the node does not respond in time, or is of another cluster. */
    CompletableFuture<PresenceReport> presence(Address of, Deadline deadline) {
        return ask(of, PresenceReport.QUESTION, deadline);
    }

    /** @param token as in {@link OwnLog#report} */
    CompletableFuture<LogReport> report(Address of, @Nullable TokenVersion token, Deadline deadline) {
        ByteWriter body = new ByteWriter(64);
        if (token != null) {
            token.write(body);
        }
        return ask(of, new Question<>(Kind.REPORT_LOG, body.toBytes(), LogReport::decode), deadline);
    }

    /** Decodes the token in the body of a {@code REPORT_LOG} request. */
    static @Nullable TokenVersion token(byte[] body) {
        return body.length == 0 ? null : TokenVersion.read(new ByteReader(body, "an operator's token"));
    }

    CompletableFuture<LogReport> ownReport() {
        return report(self, null, Deadline.after(DISK_TIMEOUT, scheduler));
    }

    /**
     * Asks the source of a takeover to decide it.
     *
     * @param bearer an identity that carries the new incarnation
     * @return the source's presence afterwards; it may have followed another takeover before
     */
    CompletableFuture<PresenceReport> decide(Address source, NodeIdentity bearer) {
        Deadline deadline = Deadline.after(DISK_TIMEOUT, scheduler);
        return ask(source, new Question<>(Kind.TAKE_OVER, bearer.encode(), PresenceReport::decode), deadline);
    }

    /** Notifies members of the takeover that the source has decided. Completes when each has responded or failed. */
    CompletableFuture<?> announce(List<Address> members, NodeIdentity source) {
        Question<Boolean> news = new Question<>(Kind.TAKE_OVER, source.encode(), body -> true);
        return Responses.ofAll(members, Deadline.after(TIMEOUT, scheduler), (member, by) -> ask(member, news, by));
    }

    private <T> CompletableFuture<T> ask(Address to, Question<T> question, Deadline deadline) {
        CompletableFuture<PeerResponse> response = to.equals(self)
                ? here.apply(question.kind(), question.body())
                : transport.ask(to, question.kind(), question.body(), deadline);
        return response.thenApply(received -> question.read(to, received));
    }
}
