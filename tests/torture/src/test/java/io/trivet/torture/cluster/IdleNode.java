package io.trivet.torture.cluster;

import io.trivet.torture.client.KvClient;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node that is never started, for tests that write its files. */
public final class IdleNode {

    private IdleNode() {}

    /** Its data directory is {@code ID} in {@code parent}, and its log {@code ID.log}. */
    public static NodeProcess in(Path parent, String id) {
        URI http = URI.create("http://127.0.0.1:1");
        NodeSetup setup = new NodeSetup(
                id,
                List.of(),
                Map.of(),
                parent.resolve(id + ".yaml"),
                parent.resolve(id),
                parent.resolve(id + ".log"),
                "127.0.0.1:2",
                http,
                Optional.empty(),
                Optional.empty(),
                new KvClient(KvClient.httpClient(Runnable::run), http),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return new NodeProcess(setup, new ProjectRoot(parent));
    }
}
