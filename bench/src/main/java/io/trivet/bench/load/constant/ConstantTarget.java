package io.trivet.bench.load.constant;

import io.trivet.bench.cluster.ProcessGroup;
import io.trivet.bench.cluster.Target;
import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.generator.Mix;
import io.trivet.bench.load.http.KvConnection;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.cluster.JavaProgram;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A {@link ConstantServer} in its own process. If the keyspace has only one key, all of its responses are right. */
public final class ConstantTarget implements Target {

    private static final Duration START = Duration.ofSeconds(60);

    private final ProcessGroup processes = new ProcessGroup("constant");
    private final URI endpoint = URI.create("http://127.0.0.1:" + FreePorts.one());

    /**
     * Starts the server; does not wait until it serves.
     *
     * @param parent the directory for its log
     * @param node the process id of a Trivet node, whose JVM options the server copies
     */
    public ConstantTarget(Path parent, long node, int valueBytes) {
        List<String> arguments =
                List.of(endpoint.getHost(), Integer.toString(endpoint.getPort()), Integer.toString(valueBytes));
        processes.start(
                "constant",
                JavaProgram.like(node, ConstantServer.class.getName(), arguments),
                parent.resolve("constant.log"));
    }

    @Override
    public Map<String, Connector> interfaces(boolean linearizable) {
        return Map.of("HTTP", (loop, client) -> new KvConnection(loop, endpoint, "linearizable"));
    }

    @Override
    public boolean supports(Mix mix) {
        return mix == Mix.GET;
    }

    @Override
    public Map<String, Long> processes() {
        return processes.pids();
    }

    @Override
    public void awaitReady() {
        KvClient client = new KvClient(KvClient.httpClient(Runnable::run), endpoint);
        Poll.until(
                "the constant server responds",
                START,
                () -> client.call("GET", "/").ok());
    }

    @Override
    public void close() {
        processes.close();
    }
}
