package io.trivet.torture.client;

import io.trivet.client.TrivetClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Trivet's Java client, with a switch that blocks all its new requests. */
public final class JavaClient implements AutoCloseable {
    private final TrivetClient client;
    private volatile boolean isOffline;

    public JavaClient(List<URI> nodes, String token, Duration timeout) {
        this.client = TrivetClient.builder(nodes.stream().map(URI::toString).toArray(String[]::new))
                .timeout(timeout)
                .token(() -> {
                    if (isOffline) {
                        throw new IllegalStateException("offline");
                    }
                    return token;
                })
                .build();
    }

    public TrivetClient calls() {
        return client;
    }

    /** Runs a step during which no new request leaves the client. */
    public void offline(Runnable step) {
        isOffline = true;
        try {
            step.run();
        } finally {
            isOffline = false;
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
