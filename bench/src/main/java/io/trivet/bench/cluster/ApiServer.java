package io.trivet.bench.cluster;

import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A {@code kube-apiserver} on loopback. Its client is curl, which has no warm-up that would favour later turns. */
public final class ApiServer implements AutoCloseable {
    /** The program, which must be on the path. */
    public static final String COMMAND = "kube-apiserver";

    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final ProcessGroup process = new ProcessGroup(COMMAND);
    private final int port = FreePorts.one();
    private final String token = UUID.randomUUID().toString();
    private final Path directory;

    /** Starts the API server in a new directory below {@code parent}; does not wait until it serves. */
    public ApiServer(Path parent, List<URI> store, @Nullable KubeadmCertificates tls) throws IOException {
        directory = Files.createTempDirectory(parent, COMMAND).toAbsolutePath();
        String key = directory.resolve("accounts.key").toString();
        Tool.project(LIMIT, "openssl", "genrsa", "-out", key).checked();
        Path users = Files.writeString(directory.resolve("users.csv"), token + ",bench,bench,system:masters\n");
        List<String> command = new ArrayList<>(List.of(
                COMMAND,
                store.stream().map(URI::toString).collect(Collectors.joining(",", "--etcd-servers=", "")),
                "--advertise-address=127.0.0.1",
                "--bind-address=127.0.0.1",
                "--cert-dir=" + directory,
                "--endpoint-reconciler-type=none", // the default refuses a loopback address
                "--secure-port=" + port,
                "--service-account-issuer=bench",
                "--service-account-key-file=" + key,
                "--service-account-signing-key-file=" + key,
                "--token-auth-file=" + users));
        if (tls != null) {
            command.addAll(tls.apiServerOptions());
        }
        process.start(COMMAND, command, directory.resolve("log"));
    }

    /** Waits until it serves, and reaches its store. */
    public void awaitReady() {
        Poll.until(
                "the API server is ready, see " + directory.resolve("log"),
                LIMIT,
                () -> request("/api/v1/namespaces/default", 1, "--retry", "5", "--retry-all-errors")
                                        .exitCode()
                                == 0
                        && request("/readyz", 1).exitCode() == 0);
    }

    /** Sends a request several times, with these options of curl. The exit code is 0 if all have succeeded. */
    public Tool request(String path, int times, String... options) {
        List<String> command = new ArrayList<>(List.of("curl", "--no-progress-meter", "--fail", "--fail-early"));
        command.addAll(List.of("--cacert", directory.resolve("apiserver.crt").toString(), "--noproxy", "*"));
        command.addAll(List.of("--oauth2-bearer", token, "--user-agent", "bench")); // curl would get indented JSON
        command.addAll(List.of(options));
        command.add("https://127.0.0.1:" + port + path + "#[1-" + times + "]");
        return Tool.run(LIMIT, Map.of(), command);
    }

    public long pid() {
        return process.get(COMMAND).pid();
    }

    @Override
    public void close() {
        process.close();
    }
}
