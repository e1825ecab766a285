package io.trivet.server.raft.peer;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.identity.Greeting;
import io.trivet.server.raft.identity.Identity;
import io.trivet.server.raft.identity.IdentityCheck;
import io.trivet.server.tls.CertificateNames;
import io.trivet.server.transport.Handshake;
import io.trivet.server.transport.Message;
import io.trivet.server.transport.OldPeerException;
import io.trivet.statemachine.command.Level;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Sends a {@link Greeting} as the body of an {@code INTRODUCE} request, and verifies the {@link Identity} in the response. */
final class MemberHandshake implements Handshake {
    /** A node that is too old to know greetings introduces itself instead, and waits this long for a quorum first. */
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
        throw older.orThrow().result() == PeerResponse.Result.REFUSED // it is of another cluster
                ? check.refused(greeting, older.message())
                : new OldPeerException(Level.FLOOR_RELEASE);
    }

    @Override
    public boolean isOutdated() {
        Identity identity = found;
        return identity != null && check.isReplaced(greeting, identity);
    }
}
