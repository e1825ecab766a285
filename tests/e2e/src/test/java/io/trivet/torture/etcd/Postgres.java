package io.trivet.torture.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A PostgreSQL server and the Patroni that runs it. Both are started as a user that PostgreSQL accepts. */
final class Postgres {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration CALL = Duration.ofSeconds(30);
    private static final Duration BETWEEN_CALLS = Duration.ofMillis(100);
    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
    private static final String USER = "postgres";

    /** What Patroni calls a server outside recovery: the first name up to release 3, the second since. */
    private static final Set<String> PRIMARY = Set.of("master", "primary");

    private final HttpClient http = HttpClient.newHttpClient();
    private final String name;
    private final Path folder;
    private final int port;
    private final URI api;
    private final Duration ttl;
    private Optional<Process> patroni = Optional.empty();

    /**
     * Starts nothing.
     *
     * @param name unique in its cluster
     * @param folder where it keeps its files
     * @param ports for PostgreSQL and for Patroni
     * @param ttl of the leader's lock
     */
    Postgres(String name, Path folder, List<Integer> ports, Duration ttl) {
        this.ttl = ttl;
        this.name = name;
        this.folder = folder;
        this.port = ports.get(0);
        this.api = URI.create("http://127.0.0.1:" + ports.get(1));
    }

    /**
     * Writes its configuration, for the next start.
     *
     * @param leaders where Patroni keeps who leads
     */
    void configure(ClientAccess leaders) throws IOException {
        Files.writeString(file(".yaml"), """
                scope: shop
                name: %1$s
                restapi: {listen: "%2$s", connect_address: "%2$s"}
                %3$s
                bootstrap:
                  dcs: {ttl: %8$d, loop_wait: 1, retry_timeout: 10, postgresql: {use_pg_rewind: true}}
                  initdb: [encoding: UTF8, locale: C.UTF-8]
                  pg_hba: [local all all trust, host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust]
                postgresql:
                  listen: 127.0.0.1:%4$d
                  connect_address: 127.0.0.1:%4$d
                  data_dir: %5$s
                  bin_dir: %6$s
                  pgpass: %5$s.pass
                  authentication:
                    superuser: {username: postgres, password: none}
                    replication: {username: copier, password: none}
                  parameters: {unix_socket_directories: %7$s, shared_buffers: 16MB, fsync: "off"}
                """.formatted(
                        name,
                        api.getAuthority(),
                        leaders.patroni(),
                        port,
                        file(".data"),
                        programs().orElseThrow(),
                        folder,
                        ttl.toSeconds()));
    }

    /** Why this machine cannot run one; empty when it can. */
    static Optional<String> missing() {
        if (!Tool.installed("patroni") || !Python.has("idna") || programs().isEmpty()) {
            return Optional.of(
                    "Patroni, Python's idna or PostgreSQL is missing: apt-get install patroni python3-idna postgresql");
        }
        return Optional.empty();
    }

    private static Optional<Path> programs() {
        try (var versions = Files.list(VERSIONS)) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(programs -> Files.isExecutable(programs.resolve("postgres")))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Gives a folder to the user that PostgreSQL runs as. */
    static void handOver(Path folder) throws IOException {
        if (isRoot()) {
            Files.setOwner(
                    folder,
                    folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
        }
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    String name() {
        return name;
    }

    /** Starts Patroni, which starts PostgreSQL. */
    void start() {
        List<String> command = new ArrayList<>();
        if (isRoot()) {
            command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups"));
        }
        command.addAll(List.of("patroni", file(".yaml").toString()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file(".log").toFile()));
        builder.environment().put("HOME", folder.toString());
        try {
            patroni = Optional.of(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGKILL to Patroni and PostgreSQL, if they run. */
    void kill9() {
        patroni.ifPresent(process -> process.destroyForcibly().onExit().join());
        patroni = Optional.empty();
        Path pid = file(".data").resolve("postmaster.pid");
        if (Files.exists(pid)) {
            ProcessHandle.of(Long.parseLong(lines(pid).get(0).strip())).ifPresent(process -> {
                process.destroyForcibly();
                process.onExit().join();
            });
        }
    }

    /** While the cluster is paused, PostgreSQL runs on. */
    void stopPatroni() {
        patroni.ifPresent(process -> {
            process.destroy();
            process.onExit().join();
        });
    }

    /** Runs a command of patronictl. */
    void patronictl(String... command) {
        List<String> words =
                new ArrayList<>(List.of("patronictl", "-c", file(".yaml").toString()));
        words.addAll(List.of(command));
        Tool.run(CALL, Map.of(), words).checked();
    }

    /** What Patroni says about this server. */
    JsonNode status() {
        return call("/patroni");
    }

    /** What changes when PostgreSQL is restarted, promoted or demoted. A busy one may not tell Patroni at once. */
    String life() {
        JsonNode status = Poll.untilPresent(
                name + " tells since when it runs",
                Clusters.PATIENCE,
                () -> Optional.of(status()).filter(told -> told.has("postmaster_start_time")));
        return String.join(
                " ",
                status.path("role").asText(),
                status.path("timeline").asText(),
                status.path("postmaster_start_time").asText());
    }

    /** What this Patroni knows about one of all servers; nothing if it does not answer, or does not know it. */
    Optional<JsonNode> member(String other) {
        for (JsonNode member : call("/cluster").path("members")) {
            if (member.path("name").asText().equals(other)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    /** Whether this server takes writes. Patroni names a server as the leader before PostgreSQL is promoted. */
    boolean leads() {
        return member(name)
                        .filter(member -> member.path("role").asText().equals("leader"))
                        .isPresent()
                && PRIMARY.contains(status().path("role").asText());
    }

    /** Whether this server copies the leader, and has all that the leader has. What Patroni tells of it may be of its time as leader. */
    boolean follows() {
        return member(name)
                        .filter(member -> member.path("role").asText().equals("replica"))
                        .filter(member -> member.path("state").asText().matches("running|streaming"))
                        .filter(member -> member.path("lag").asText().equals("0"))
                        .isPresent()
                && status().path("role").asText().equals("replica");
    }

    /** Asks Patroni to have another server lead. It refuses when that one does not answer within 2 s. */
    void switchOver(String to) {
        String body = "{\"leader\": \"" + name + "\", \"candidate\": \"" + to + "\"}";
        HttpRequest request = HttpRequest.newBuilder(api.resolve("/switchover"))
                .POST(BodyPublishers.ofString(body))
                .timeout(CALL)
                .build();
        String answer = http.sendAsync(request, BodyHandlers.ofString())
                .handle((given, failure) -> failure == null ? given.body() : failure.toString())
                .join();
        System.out.println("  asked for a switchover: " + answer);
    }

    /** Runs a statement. */
    void execute(String statement) {
        psql(statement).checked();
    }

    /** Whether a condition holds here; not while the server takes no connections. */
    boolean holds(String condition) {
        return psql("select " + condition).output().strip().equals("t");
    }

    private Tool psql(String statement) {
        List<String> command = List.of(
                "psql", "-h", "127.0.0.1", "-p", "" + port, "-U", USER, "-d", USER, "-v", "ON_ERROR_STOP=1", "-Atqc");
        List<String> words = new ArrayList<>(command);
        words.add(statement);
        return Tool.run(CALL, Map.of(), words);
    }

    /** What Patroni and PostgreSQL have printed. */
    List<String> log() {
        return lines(file(".log"));
    }

    private JsonNode call(String path) {
        Poll.pause(BETWEEN_CALLS);
        HttpRequest request =
                HttpRequest.newBuilder(api.resolve(path)).timeout(CALL).build();
        return http.sendAsync(request, BodyHandlers.ofString())
                .handle((answer, failure) -> failure == null ? parse(answer.body()) : JSON.createObjectNode())
                .join();
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(json, e);
        }
    }

    private Path file(String suffix) {
        return folder.resolve(name + suffix);
    }

    private static List<String> lines(Path file) {
        return Unchecked.get(() -> Files.readAllLines(file));
    }

    @Override
    public String toString() {
        return name;
    }
}
