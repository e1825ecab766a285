package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.trivet.testing.Poll;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProcessFigures;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import io.trivet.torture.workload.Burst;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Answers that are longer than the heap of the node that gives them. */
@Tag("gate:limits")
class LongAnswerIT {
    private static final int RECORDS = 300;
    private static final int VALUE_BYTES = 1 << 20;
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(2 * VALUE_BYTES)
                    .build())
            .build();

    @TempDir
    private Path folder;

    @Test
    void when_anAnswerHas300MiB_andTheHeap128_then_everyClientGetsItWhole() throws Exception {
        assumeTrue(Tool.installed("etcdctl"), "there is no etcdctl: apt-get install etcd-client");
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("long-answers", 1).withJavaOptions("-Xmx128m"))) {
            NodeProcess node = cluster.nodes().get(0);
            Burst.run(RECORDS, 1, i -> node.client().putAsync(key(i), value(i), WriteOptions.PLAIN));
            print(node, "all is written");

            requireEqual(expected(""), etcdctl(node, "get", "--prefix", ""));
            print(node, "etcdctl get has all");
            requireEqual(expected("PUT\n"), etcdctl(node, "watch", "--prefix", "", "--rev=1"));
            print(node, "etcdctl watch has all");
            assertEquals(RECORDS, values(node, "POST", "/v3/kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}"));
            assertEquals(RECORDS, values(node, "GET", "/v1/kv?prefix=", ""));
            print(node, "both forms of JSON have all");
            assertTrue(node.alive(), node::logTail);
        }
    }

    private static String key(int record) {
        return "key%03d".formatted(record);
    }

    private static String value(int record) {
        return String.valueOf((char) ('a' + record % 26)).repeat(VALUE_BYTES);
    }

    private static void print(NodeProcess node, String when) {
        System.out.println("  " + when + ": " + ProcessFigures.of(node.pid()));
    }

    /** What etcdctl prints. */
    private Path expected(String before) throws IOException {
        Path file = folder.resolve("expected");
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (int i = 0; i < RECORDS; i++) {
                out.write(before + key(i) + "\n" + value(i) + "\n");
            }
        }
        return file;
    }

    private static void requireEqual(Path expected, Path actual) throws IOException {
        assertEquals(-1, Files.mismatch(expected, actual));
    }

    /** Runs a command until it ends or has printed enough. */
    private Path etcdctl(NodeProcess node, String... command) throws IOException {
        Etcdctl client = Etcdctl.start(folder, node.http().toString(), command);
        Process process = client.process();
        Path output = client.outputFile();
        long enough = Files.size(folder.resolve("expected"));
        Poll.until(
                "etcdctl has printed all",
                () -> !process.isAlive() || output.toFile().length() >= enough);
        process.destroyForcibly().onExit().join();
        return output;
    }

    /** How many values an answer has, which is read as it comes. */
    private static int values(NodeProcess node, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(node.http().resolve(path))
                .method(method, BodyPublishers.ofString(body))
                .header("Accept", "application/x-ndjson")
                .build();
        HttpResponse<InputStream> answer = HttpClient.newHttpClient().send(request, BodyHandlers.ofInputStream());
        int values = 0;
        try (JsonParser json = JSON.createParser(answer.body())) {
            for (JsonToken next = json.nextToken(); next != null; next = json.nextToken()) {
                boolean isValue = next == JsonToken.VALUE_STRING && "value".equals(json.currentName());
                values += isValue && json.getTextLength() >= VALUE_BYTES ? 1 : 0;
            }
        }
        return values;
    }
}
