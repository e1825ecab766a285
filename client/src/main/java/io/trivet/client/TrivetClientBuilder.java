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
     * The timeout of a call with all its retries, unless the call sets its own; 15 s by default. Each attempt gets a third of it.
     */
    public TrivetClientBuilder timeout(Duration newTimeout) {
        timeout = newTimeout;
        return this;
    }

    /** The timeout for connecting to one node, including the TLS handshake; 2 s by default. */
    public TrivetClientBuilder connectTimeout(Duration newTimeout) {
        connectTimeout = newTimeout;
        return this;
    }

    /** The token, for a cluster with authentication. */
    public TrivetClientBuilder token(String newToken) {
        return token(() -> newToken);
    }

    /** A token that may change. The supplier is called for each request, and must not block. */
    public TrivetClientBuilder token(Supplier<String> newToken) {
        token = newToken;
        return this;
    }

    /**
     * The trusted CAs and the client's certificate. By default the JDK's trust store is used, which {@code -Djavax.net.ssl.trustStore} can
     * change.
     */
    public TrivetClientBuilder sslContext(SSLContext context) {
        tls = context;
        return this;
    }

    /**
     * Whether failed calls are retried; true by default. Without retries each call is one request, and writes have no
     * idempotency keys of the client's, which saves the cluster some work.
     */
    public TrivetClientBuilder repeats(boolean newRepeats) {
        repeats = newRepeats;
        return this;
    }

    /** Tries the nodes in the given order. By default each client shuffles them. */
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
