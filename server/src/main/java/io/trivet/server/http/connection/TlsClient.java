package io.trivet.server.http.connection;

import io.trivet.server.flow.FlowLimits;
import io.trivet.server.tls.CommonName;
import io.trivet.server.transport.TlsHandshake;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;

/**
 * Handles the outcome of the TLS handshake with a client.
 *
 * @param client is notified if the connection is encrypted
 * @param isOptional whether plaintext clients are served too
 * @param served receives the connection
 */
record TlsClient(ClientConnection client, boolean isOptional, Consumer<StreamConnection> served)
        implements TlsHandshake.Outcome {
    private static final Logger LOG = LoggerFactory.getLogger(TlsClient.class);

    /** The supported protocols, by their ALPN names (RFC 7301). */
    static final String[] PROTOCOLS = {"h2", "http/1.1", "http/1.0"};

    private static final byte[] REFUSAL = RawProblems.badRequest("""
            {"type":"about:blank","title":"TLS is required","status":400,"detail":"this port speaks TLS: write https:// in place of http://","code":"tls_required"}
            """);

    @Override
    public void encrypted(StreamConnection connection, SSLSession session) {
        client.setEncrypted(CommonName.of(session));
        served.accept(connection);
    }

    @Override
    public void plain(StreamConnection connection) {
        if (isOptional) {
            client.ownMemory.add(-FlowLimits.TLS_BYTES);
            served.accept(connection);
            return;
        }
        try {
            connection.getSinkChannel().write(ByteBuffer.wrap(REFUSAL)); // a new socket accepts this much at once
        } catch (IOException e) {
            LOG.debug("a client without TLS left before it was refused", e);
        }
        IoUtils.safeClose(connection);
    }

    /** Logs at debug level only: scanners and clients that do not trust the CA are not the operator's concern. */
    @Override
    public void failed(StreamConnection connection, IOException reason) {
        LOG.debug("closed the connection of {}: {}", connection.getPeerAddress(), reason.getMessage());
    }
}
