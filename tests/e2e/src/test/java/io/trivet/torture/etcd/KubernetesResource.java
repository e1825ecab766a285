package io.trivet.torture.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.bench.cluster.ApiServer;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The objects of one kind, such as {@code configmaps}, in a namespace that the API server itself leaves empty. */
final class KubernetesResource {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ApiServer server;
    private final String path;
    private final Path watched;

    /** The directory gets a file with what {@link #watch} receives. */
    KubernetesResource(ApiServer server, String kind, Path directory) throws IOException {
        this.server = server;
        this.path = "/api/v1/namespaces/kube-public/" + kind;
        this.watched = Files.createFile(directory.resolve(kind));
    }

    /** Retries, since a write may fail during an election, and may have been applied even so. */
    void create(String name) {
        Poll.until(name + " is created in " + path, () -> {
            Tool created = send("POST", path, name, "");
            return created.exitCode() == 0 || isConflict(created);
        });
    }

    /** Changes an object if it still has this resource version. */
    Tool update(String name, String version) {
        return send("PUT", path + "/" + name, name, version);
    }

    static boolean isConflict(Tool request) {
        return request.messages().contains("error: 409");
    }

    void delete(String name) {
        server.request(path + "/" + name, 1, "-X", "DELETE").checked();
    }

    JsonNode list(String query) throws IOException {
        return JSON.readTree(server.request(path + "?" + query, 1).checked().output());
    }

    /** Opens one watch, which is never reopened. It lasts until the API server exits. */
    void watch(String afterVersion) {
        String query = "?watch=true&resourceVersion=" + afterVersion;
        new Thread(() -> server.request(path + query, 1, "--no-buffer", "-o", watched.toString()), "watch").start();
    }

    /** The complete events that the watch has received, such as {@code ADDED a}. */
    List<String> changes() throws IOException {
        String text = Files.readString(watched);
        List<String> changes = new ArrayList<>();
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
            JsonNode event = JSON.readTree(line);
            changes.add(event.path("type").asText() + " "
                    + event.at("/object/metadata/name").asText(line));
        }
        return changes;
    }

    /** An event needs {@code involvedObject}, and other kinds ignore it. */
    private Tool send(String method, String target, String name, String version) {
        String object = String.format(Locale.ROOT, """
                {"metadata": {"name": "%1$s", "resourceVersion": "%2$s", "labels": {"after": "%2$s"}},
                 "involvedObject": {"namespace": "kube-public"}}
                """, name, version);
        return server.request(target, 1, "-X", method, "-H", "Content-Type: application/json", "-d", object);
    }
}
