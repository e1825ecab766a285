package io.trivet.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A real S3 server on the loopback address, with one bucket and one user. It needs {@code weed}, which {@code .ci/install} installs. */
public final class SeaweedFs implements AutoCloseable {
    public static final String BUCKET = "backups";
    public static final String ACCESS_KEY_ID = "TESTACCESSKEYID";
    public static final String SECRET_ACCESS_KEY = "test/secret+access/key";

    private static final String HOST = "127.0.0.1";
    private static final List<String> PORTS = List.of(
            "s3.port",
            "filer.port",
            "master.port",
            "volume.port",
            "s3.port.grpc",
            "filer.port.grpc",
            "master.port.grpc",
            "volume.port.grpc");

    private final List<Integer> ports = FreePorts.some(PORTS.size());
    private final HttpClient client = HttpClient.newHttpClient();
    private final Path log;
    private final Process process;

    private SeaweedFs(Path directory) throws IOException {
        log = Files.createDirectories(directory).resolve("weed.log");
        Path users = Files.writeString(
                directory.resolve("users.json"),
                "{\"identities\":[{\"name\":\"test\",\"actions\":[\"Admin\",\"Read\",\"Write\",\"List\"],\"credentials\":"
                        + "[{\"accessKey\":\"" + ACCESS_KEY_ID + "\",\"secretKey\":\"" + SECRET_ACCESS_KEY + "\"}]}]}");
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "-logtostderr=true",
                "server",
                "-dir=" + directory,
                "-ip=" + HOST,
                "-ip.bind=" + HOST,
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=100",
                "-volume.minFreeSpace=0",
                "-s3",
                "-s3.config=" + users,
                "-s3.port.iceberg=0",
                "-s3.localSocket=s3.sock",
                "-filer.localSocket=filer.sock"));
        for (int i = 0; i < PORTS.size(); i++) {
            command.add("-" + PORTS.get(i) + "=" + ports.get(i));
        }
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_")); // they would add a user
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    /** Returns when the bucket exists and is empty. */
    public static SeaweedFs start(Path directory) throws IOException, InterruptedException {
        SeaweedFs server = new SeaweedFs(directory.toAbsolutePath());
        boolean isReady = false;
        try {
            String filer = "http://" + HOST + ":" + server.ports.get(1);
            server.await("POST", filer + "/buckets/" + BUCKET + "/", 201);
            server.await("GET", server.endpoint() + "/status", 200);
            isReady = true;
            return server;
        } finally {
            if (!isReady) {
                server.close();
            }
        }
    }

    private void await(String method, String url, int status) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofMinutes(1))
                .build();
        Poll.until("SeaweedFS responds to " + url + ", see " + log, Duration.ofMinutes(2), () -> {
            try {
                return client.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode()
                        == status;
            } catch (IOException e) {
                if (!process.isAlive()) {
                    throw new IllegalStateException("SeaweedFS has exited: " + output(), e);
                }
                return false;
            }
        });
    }

    private String output() {
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** The value for {@code --s3-endpoint}. */
    public String endpoint() {
        return "http://" + HOST + ":" + ports.get(0);
    }

    /** The endpoint, region and credentials, for a process that uses the bucket. */
    public Map<String, String> environment() {
        return Map.of(
                "AWS_ENDPOINT_URL_S3",
                endpoint(),
                "AWS_REGION",
                "us-east-1",
                "AWS_ACCESS_KEY_ID",
                ACCESS_KEY_ID,
                "AWS_SECRET_ACCESS_KEY",
                SECRET_ACCESS_KEY);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        for (int i = 0; i < PORTS.size(); i++) { // no option relocates these sockets
            String name = "seaweedfs-" + PORTS.get(i).replace(".port.", "-") + "-" + ports.get(i) + ".sock";
            try {
                Files.deleteIfExists(Path.of("/tmp", name));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
