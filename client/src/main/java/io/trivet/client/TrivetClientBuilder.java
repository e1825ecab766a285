package io.trivet.client;

import io.trivet.client.http.BearerToken;
import io.trivet.client.http.SystemClock;
import io.trivet.client.http.Transport;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Builds a client. The client connects to the nodes directly, and ignores the JVM's proxy settings.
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
                        "a node is given as http://HOST:PORT or https://HOST:PORT, and not as " + withoutSecrets(node));
            }
            this.nodes.add(URI.create(node.endsWith("/") ? node.substring(0, node.length() - 1) : node));
        }
        if (this.nodes.isEmpty()) {
            throw new IllegalArgumentException("give at least one node");
        }
    }

    /** Masks a URL's user info and query, which may be an attempt to pass the token. */
    private static String withoutSecrets(String url) {
        return url.replaceFirst("(?s)^(\\w+://)?.*@", "$1***@").replaceFirst("(?s)([?#]).*", "$1***");
    }

    /**
     * Sets the timeout of a call with all its retries, unless the call sets its own; 15 s by default. Each attempt gets a third of it.
     */
    public TrivetClientBuilder timeout(Duration newTimeout) {
        timeout = Objects.requireNonNull(newTimeout, "timeout");
        return this;
    }

    /** Sets the timeout for connecting to one node, including the TLS handshake; 2 s by default. */
    public TrivetClientBuilder connectTimeout(Duration newTimeout) {
        connectTimeout = Objects.requireNonNull(newTimeout, "timeout");
        return this;
    }

    /**
     * Sets the token, for a cluster with authentication. White space around it and a byte order mark are ignored, so it can come straight
     * from a file. An empty token is not sent.
     *
     * @throws IllegalArgumentException if it has a character that no token has, such as a line break in its middle
     */
    public TrivetClientBuilder token(String newToken) {
        return token(BearerToken.fixed(newToken));
    }

    /**
     * Sets a token that may change. The supplier is called for each request, including renewals, and must not block. If it throws, or its
     * token is malformed, a blocking call throws {@link IllegalStateException} with that cause.
     *
     * <p>Once a node has served the client, a call that gets 401 is retried until its timeout. So the old token may be revoked just before
     * the supplier has the new one.
     */
    public TrivetClientBuilder token(Supplier<String> newToken) {
        token = Objects.requireNonNull(newToken, "token");
        return this;
    }

    /**
     * Sets the trusted CAs and the client's certificate. By default the JDK's trust store is used, which {@code -Djavax.net.ssl.trustStore} can
     * change.
     */
    public TrivetClientBuilder sslContext(SSLContext context) {
        tls = Objects.requireNonNull(context, "context");
        return this;
    }

    /**
     * Sets whether failed calls are retried; true by default. Without retries each call is one request, and the client generates no
     * idempotency keys, which saves the cluster some work.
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
     * Fails a call as soon as every node refuses connections, instead of retrying until the timeout. That suits interactive programs. A
     * write with an unknown outcome is still retried.
     */
    public TrivetClientBuilder failFast() {
        failsFast = true;
        return this;
    }

    /** Returns a new client. It connects when it is first used, and must be closed. */
    public TrivetClient build() {
        List<URI> order = new ArrayList<>(nodes);
        if (!isInOrder) {
            Collections.shuffle(order);
        }
        return new TrivetClient(
                new Transport(order, tls, connectTimeout, token, repeats, failsFast, new SystemClock()), timeout);
    }
}
