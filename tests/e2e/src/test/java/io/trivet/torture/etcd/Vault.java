package io.trivet.torture.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.bench.cluster.ProcessGroup;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A Vault server on loopback. Closing it kills it. */
final class Vault implements AutoCloseable {
    static final String COMMAND = "vault";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final ProcessGroup process = new ProcessGroup(COMMAND);
    private final int port = FreePorts.one();
    private final Path log;
    private String token = "";

    /** What {@link #initialize} returns, for all servers on the same storage. */
    record Keys(String unsealKey, String rootToken) {}

    /** Starts it with this {@code storage} section; does not wait until it listens. */
    Vault(String name, String storage) throws IOException {
        Path directory = ProcessGroup.emptyDirectory(Path.of("target", "it"), name);
        log = directory.resolve("vault.log");
        Path config = Files.writeString(
                directory.resolve("vault.hcl"), storage + String.format(Locale.ROOT, """
                disable_mlock = true
                api_addr = "http://127.0.0.1:%1$d"
                cluster_addr = "https://127.0.0.1:%2$d"
                listener "tcp" {
                  address = "127.0.0.1:%1$d"
                  cluster_address = "127.0.0.1:%2$d"
                  tls_disable = true
                }
                """, port, FreePorts.one()));
        // Variables such as ETCD_ADDR would override the file. Without an address, Vault may start a D-Bus daemon.
        List<String> command = new ArrayList<>(List.of("env", "-i", "DBUS_SESSION_BUS_ADDRESS=disabled:"));
        command.addAll(List.of("PATH=" + System.getenv("PATH"), "HOME=" + directory));
        command.addAll(List.of(COMMAND, "server", "-config=" + config));
        process.start(COMMAND, command, log);
    }

    Keys initialize() throws IOException {
        await("sys/seal-status");
        JsonNode keys = call("sys/init", "-d", "{\"secret_shares\": 1, \"secret_threshold\": 1}");
        return new Keys(keys.at("/keys/0").asText(), keys.path("root_token").asText());
    }

    /** Later calls use the root token. */
    void unseal(Keys keys) throws IOException {
        await("sys/seal-status");
        call("sys/unseal", "-d", "{\"key\": \"" + keys.unsealKey() + "\"}");
        token = keys.rootToken();
    }

    void awaitActive() {
        await("sys/health"); // a standby responds with 429
    }

    /** Sends a request with these options of curl. It must succeed. */
    JsonNode call(String path, String... options) throws IOException {
        return JSON.readTree(curl(path, options).checked().output());
    }

    /** Repeats a request until it succeeds. */
    void await(String path, String... options) {
        Poll.until(path + " succeeds, see " + log, () -> {
            if (!process.get(COMMAND).isAlive()) {
                throw new IllegalStateException("Vault has exited, see " + log);
            }
            return curl(path, options).exitCode() == 0;
        });
    }

    private Tool curl(String path, String... options) {
        List<String> command = new ArrayList<>(List.of("curl", "-sS", "--fail-with-body", "--noproxy", "*"));
        command.addAll(List.of("-H", "X-Vault-Token: " + token, "http://127.0.0.1:" + port + "/v1/" + path));
        command.addAll(List.of(options));
        return Tool.run(Clusters.PATIENCE, Map.of(), command);
    }

    void kill9() {
        process.killAll();
    }

    @Override
    public void close() {
        process.close();
    }
}
