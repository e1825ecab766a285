package io.trivet.server.migrate;

import com.google.protobuf.ByteString;
import io.trivet.etcd.RangeRequest;
import io.trivet.server.migrate.CallException.Kind;

/** What a client without a password, token or certificate gets from one side of a migration. */
public enum AnonymousAccess {
    READS,
    IS_REFUSED,
    /** No node accepts its connection. From a side that has just served another client, that is the demand for a certificate. */
    CANNOT_CONNECT;

    /** Tries a stale read, which a cluster serves during a migration too. The peer must have no credentials. */
    public static AnonymousAccess at(Peer peer) throws InterruptedException {
        try (Connection connection = new Connection(peer)) {
            EtcdApiReads.send(
                    connection,
                    RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("a"))
                            .setSerializable(true)
                            .setCountOnly(true));
            return READS;
        } catch (CallException e) {
            return e.kind() == Kind.UNAVAILABLE ? CANNOT_CONNECT : IS_REFUSED;
        }
    }
}
