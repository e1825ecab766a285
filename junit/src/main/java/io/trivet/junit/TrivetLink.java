package io.trivet.junit;

/**
 * A network path from one client to all nodes, which a test can break. Other clients and the cluster are not affected. It works with any
 * client, including jetcd. Thread-safe.
 *
 * <pre>{@code
 * TrivetLink link = trivet.link();
 * TrivetClient client = TrivetClient.builder(link.endpoints()).timeout(Duration.ofSeconds(1)).build();
 * link.dropResponses();
 * assertThrows(OutcomeUnknownException.class, () -> client.put("order", "17")); // but it was written
 * link.heal();
 * }</pre>
 */
public interface TrivetLink extends AutoCloseable {
    /** Returns a URL for each node, in the order of {@link TrivetCluster#endpoints}. */
    String[] endpoints();

    /** Silently loses all that is sent in either direction, until {@link #heal}. Calls time out, and the nodes receive none of them. */
    void cut();

    /**
     * Delivers requests and silently loses their responses, until {@link #heal}. Writes are applied, but the client cannot know that. With
     * TLS, only connections that are already open deliver their requests.
     */
    void dropResponses();

    /**
     * Delivers everything again. Connections that have lost bytes are closed, so that the client reconnects. A call that it sends before it
     * has noticed that can still fail.
     */
    void heal();

    /** Closes the link's ports and connections. Closing the cluster does that too. */
    @Override
    void close();
}
