package io.trivet.client;

import io.trivet.client.http.Transport;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Makes a client. It reaches nodes directly, and not through a proxy that the JVM knows.
 *
 * <pre>{@code
 * TrivetClient client = TrivetClient.builder("https://10.0.0.1:8001", "https://10.0.0.2:8001", "https://10.0.0.3:8001")
 *         .token(System.getenv("TRIVET_TOKEN"))
 *         .timeout(Duration.ofSeconds(5))
 *         .build();
 * }</pre>
 */
public final class TrivetClientBuilder {
    private static final Pattern NODE =
            Pattern.compile("https?://([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+(%[A-Za-z0-9._-]+)?])(:[0-9]{1,5})?(/[^?#]*)?");

    private final List<URI> nodes = new ArrayList<>();
    private Duration timeout = Duration.ofSeconds(15);
    private Duration connectTimeout = Duration.ofSeconds(2);
    private Supplier<String> token = () -> "";
    private @Nullable SSLContext tls;
    private boolean repeats = true;
    private boolean isInOrder;
    private boolean failsFast;

    TrivetClientBuilder(String... nodes) {
        for (String node : nodes) {
            if (!NODE.matcher(node).matches()) {
                throw new IllegalArgumentException(
                        "a node is given as http://HOST:PORT or https://HOST:PORT, and not as " + node);
            }
            URI uri = URI.create(node.endsWith("/") ? node.substring(0, node.length() - 1) : node);
            this.nodes.add(uri);
        }
        if (this.nodes.isEmpty()) {
            throw new IllegalArgumentException("give at least one node");
        }
    }

    /**
     * How long a call may take, with all its repeats, unless it says otherwise: 15 s without this. A node that does not answer gets a
     * third of it.
     */
    public TrivetClientBuilder timeout(Duration newTimeout) {
        timeout = newTimeout;
        return this;
    }

    /** How long it may take to connect to a node, with the handshake of TLS, before another one is asked: 2 s without this. */
    public TrivetClientBuilder connectTimeout(Duration newTimeout) {
        connectTimeout = newTimeout;
        return this;
    }

    /** Who this client is, for clusters that ask. */
    public TrivetClientBuilder token(String newToken) {
        return token(() -> newToken);
    }

    /** The same where tokens change. It is asked for each request, and must not take long. */
    public TrivetClientBuilder token(Supplier<String> newToken) {
        token = newToken;
        return this;
    }

    /**
     * Whom to trust, and a certificate of one's own. Without this it is what the JDK trusts, which {@code -Djavax.net.ssl.trustStore} can
     * change.
     */
    public TrivetClientBuilder sslContext(SSLContext context) {
        tls = context;
        return this;
    }

    /**
     * Whether failed calls are repeated, which they are unless this says no. Without repeats each call is one request, and writes have no
     * idempotency keys of the client's, which saves the cluster some work.
     */
    public TrivetClientBuilder repeats(boolean newRepeats) {
        repeats = newRepeats;
        return this;
    }

    /** Asks the first node as long as that answers, then the second. Without this, each client begins with another one. */
    public TrivetClientBuilder inOrder() {
        isInOrder = true;
        return this;
    }

    /**
     * Fails as soon as every node refuses connections, and not only when the timeout is over: for programs that a person waits for. A write that
     * may have been done is still repeated, until it is known.
     */
    public TrivetClientBuilder failFast() {
        failsFast = true;
        return this;
    }

    public TrivetClient build() {
        List<URI> order = new ArrayList<>(nodes);
        if (!isInOrder) {
            Collections.shuffle(order);
        }
        return new TrivetClient(new Transport(order, tls, connectTimeout, token, repeats, failsFast), timeout);
    }
}
