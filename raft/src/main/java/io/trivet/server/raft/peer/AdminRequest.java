package io.trivet.server.raft.peer;

import io.trivet.statemachine.command.TokenVersion;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A change of the members or of the leader, on its way to the leader.
 *
 * @param kind what is to be done
 * @param token the client's token; null if it sent none
 * @param body a member's id or an encoded member, depending on the kind
 */
public record AdminRequest(PeerRequest.Kind kind, @Nullable TokenVersion token, byte[] body) {

    public static AdminRequest of(PeerRequest.Kind kind, @Nullable TokenVersion token, String memberId) {
        return new AdminRequest(kind, token, memberId.getBytes(StandardCharsets.UTF_8));
    }

    /** Decodes a body that is a member's id. */
    public String memberId() {
        return new String(body, StandardCharsets.UTF_8);
    }
}
