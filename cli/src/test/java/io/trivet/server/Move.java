package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.cli.Main;
import io.trivet.statemachine.command.Level;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Both sides of {@code trivet migrate}, each behind a {@link GrpcRelay}. A node stands in for etcd. */
final class Move implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    final TestNode etcd;
    final TestNode node;
    final GrpcRelay toEtcd;
    final GrpcRelay toNode;
    private final List<Run> runs = new ArrayList<>();

    /** A command on a thread of its own. */
    static final class Run {
        private final StringWriter output = new StringWriter();
        private final FutureTask<Integer> code;
        private final Thread thread;

        private Run(String... arguments) {
            code = new FutureTask<>(() -> Main.run(new PrintWriter(output), new PrintWriter(output), arguments));
            thread = new Thread(code);
            thread.start();
        }

        /** Waits for the exit, and returns both outputs. */
        String exits(int expected, String words) throws Exception {
            assertEquals(expected, code.get(1, TimeUnit.MINUTES), output::toString);
            assertTrue(output.toString().contains(words), output::toString);
            return output.toString();
        }

        void awaitOutput(String words) {
            Poll.until(() -> {
                boolean hasExited = code.isDone();
                boolean isThere = output.toString().contains(words);
                assertTrue(isThere || !hasExited, output::toString);
                return isThere;
            });
        }

        void stop() {
            thread.interrupt();
            Poll.until(code::isDone);
        }
    }

    Move(Path folder) throws Exception {
        etcd = new TestNode(folder.resolve("etcd"), "cluster_id=old");
        node = new TestNode(folder.resolve("node"), "limits.max_key=100");
        etcd.awaitLevel(Level.NEWEST);
        node.awaitLevel(Level.NEWEST);
        toEtcd = new GrpcRelay(etcd);
        toNode = new GrpcRelay(node);
        for (int i = 0; i < 5; i++) {
            put("k" + i, "v");
        }
    }

    Run start(String... options) {
        Run run = new Run(Stream.concat(
                        Stream.of("migrate", "--from=" + toEtcd.url(), "--endpoint=" + toNode.url()),
                        Stream.of(options))
                .toArray(String[]::new));
        runs.add(run);
        return run;
    }

    /** Starts the first command, and waits until it has copied all. */
    Run follow() {
        Run run = start();
        run.awaitOutput("all records are copied");
        return run;
    }

    Run finish(String... options) {
        return start(Stream.concat(Stream.of("--finish", "--quiet-for=1s"), Stream.of(options))
                .toArray(String[]::new));
    }

    /** Finishes, and requires equal records. Returns the output. */
    String finishEqual() throws Exception {
        String output = finish().exits(0, "finished: the cluster takes writes");
        assertTrue(isEqual());
        return output;
    }

    boolean isEqual() {
        return content(etcd).equals(content(node));
    }

    boolean isOpen() {
        return node.send("DELETE", "/v1/kv/none", null).statusCode() != 503;
    }

    /** @param key may end with a query */
    void put(String key, String value) {
        HttpResponse<String> response = etcd.send("PUT", "/v1/kv/" + key, value);
        assertEquals(2, response.statusCode() / 100, response.body());
    }

    static JsonNode call(TestNode node, String path, String body, String... headers) {
        HttpResponse<String> response = node.send("POST", "/v3/" + path, body.replace('\'', '"'), headers);
        assertEquals(200, response.statusCode(), response.body());
        try {
            return JSON.readTree(response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String content(TestNode node) {
        JsonNode all = call(node, "kv/range", "{'key':'AA==','range_end':'AA==','keys_only':true,'serializable':true}");
        return all.at("/header/revision") + " " + all.path("kvs");
    }

    @Override
    public void close() {
        runs.forEach(Run::stop);
        toEtcd.close();
        toNode.close();
        etcd.close();
        node.close();
    }
}
