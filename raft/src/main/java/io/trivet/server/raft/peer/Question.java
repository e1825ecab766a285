package io.trivet.server.raft.peer;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import java.io.IOException;
import org.apache.commons.io.function.IOFunction;

/** A request to a member, and how its response is read. */
public record Question<T>(PeerRequest.Kind kind, byte[] body, IOFunction<byte[], T> decoder) {
    public static final Question<MemberStatus> STATUS =
            new Question<>(PeerRequest.Kind.STATUS, PeerCodec::decodeStatus);
    public static final Question<Introduction> INTRODUCTION =
            new Question<>(PeerRequest.Kind.INTRODUCE, PeerCodec::decodeIntroduction);

    /** A node has understood a request, and refused it. */
    public static final class RefusedException extends RuntimeException {
        RefusedException(String message) {
            super(message, null, false, false);
        }
    }

    /** A request without a body. */
    public Question(PeerRequest.Kind kind, IOFunction<byte[], T> decoder) {
        this(kind, new byte[0], decoder);
    }

    /** @throws RefusedException when the node belongs to another cluster, or does not know the request */
    public T read(Address from, PeerResponse response) {
        if (response.result() != PeerResponse.Result.OK) {
            throw new RefusedException(from + " has refused: " + response.message());
        }
        try {
            return decoder.apply(response.body());
        } catch (IOException e) {
            throw FailureException.unknown(from + " has sent an unreadable response: " + e.getMessage());
        }
    }
}
