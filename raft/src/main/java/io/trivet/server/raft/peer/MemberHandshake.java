package io.trivet.server.raft.peer;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.identity.Greeting;
import io.trivet.server.raft.identity.Identity;
import io.trivet.server.raft.identity.IdentityCheck;
import io.trivet.server.tls.CertificateNames;
import io.trivet.server.transport.Handshake;
import io.trivet.server.transport.Message;
import io.trivet.statemachine.command.Member;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Sends a {@link Greeting} as the body of a request for an {@link Introduction}. Nodes before 0.8.0 ignore that body,
 * and introduce themselves. So all releases identify themselves in one round trip, at any level.
 */
final class MemberHandshake implements Handshake {
    /** The request's timeout: a node before 0.8.0 would wait this long for a quorum to confirm its members. */
    private static final long TIMEOUT_MILLIS = 1;

    private final IdentityCheck check;
    private final Greeting greeting;
    private volatile @Nullable Identity found;

    private MemberHandshake(IdentityCheck check, Address to) {
        this.check = check;
        this.greeting = check.greeting(to);
    }

    static Handshake.Source with(IdentityCheck check, MemberNames names) {
        return new Handshake.Source() {
            @Override
            public Handshake to(String host, int port) {
                return new MemberHandshake(check, new Address(host, port));
            }

            @Override
            public void checkCertificate(String host, int port, CertificateNames peer) throws IOException {
                names.checkCallee(new Address(host, port), peer);
            }
        };
    }

    static boolean isGreeting(PeerRequest request) {
        return request.kind() == PeerRequest.Kind.INTRODUCE && request.body().length > 0;
    }

    @Override
    public Message greeting() {
        return MessageCodec.encode(new PeerRequest(
                PeerRequest.Kind.INTRODUCE, greeting.sender().cluster(), TIMEOUT_MILLIS, greeting.encode()));
    }

    @Override
    public boolean verify(Message response) throws IOException {
        Identity identity = identity(MessageCodec.decode(response));
        found = identity;
        return check.verify(greeting, identity);
    }

    private Identity identity(Object response) throws IOException {
        if (response instanceof Identity identity) {
            return identity;
        }
        if (!(response instanceof PeerResponse older)) {
            throw new IOException("it does not say who it is");
        }
        if (older.orThrow().result() == PeerResponse.Result.REFUSED) {
            throw check.refused(greeting, older.message());
        }
        Introduction introduction = PeerCodec.decodeIntroduction(older.body());
        Member listed = introduction.member(introduction.identity().nodeId());
        return Identity.of(introduction.identity(), listed == null ? "" : listed.raft());
    }

    @Override
    public boolean isOutdated() {
        Identity identity = found;
        return identity != null && check.isReplaced(greeting, identity);
    }
}
