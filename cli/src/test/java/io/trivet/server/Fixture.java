package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Streams;
import io.trivet.server.RawHttp.Answer;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * What a cluster of a release has left, as {@code .ci/make-fixture} saved it. <b>Never make one again or edit it</b>: if a test of it
 * fails, the data of users fails too.
 *
 * <p>The release wrote each of its features three times: under {@code snapshot/}, which all nodes have in a snapshot; under {@code log/}; and
 * under {@code quorum/}, which {@code node3} lacks. Then it compacted. All nodes were killed with SIGKILL, and only {@code node1} has a
 * last write, which was not acknowledged.
 *
 * <p>{@code backup.trivet} has all acknowledged writes. From 0.7.0 on, so does {@code archive}, which {@code key.txt} opens.
 * {@code expected.tsv} and {@code history.tsv} list requests, with the responses that these writes promise.
 */
record Fixture(String release, Path directory) {
    static final String CLUSTER_ID = "fixture";
    static final List<String> NODES = List.of("node1", "node2", "node3");
    static final String ROOT_TOKEN = "root-token-of-the-fixtures";
    static final String UNCOMMITTED = "uncommitted";

    static Fixture unpack(String release, Path directory) throws IOException {
        String name = "/releases/" + release + ".zip.gz";
        try (InputStream file = Objects.requireNonNull(Fixture.class.getResourceAsStream(name), name);
                ZipInputStream zip = new ZipInputStream(new GZIPInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = directory.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? target : target.getParent());
                if (!entry.isDirectory()) {
                    Files.copy(zip, target);
                }
            }
        }
        return new Fixture(release, directory);
    }

    Path resolve(String name) {
        return directory.resolve(name);
    }

    /** The addresses are in the data. They differ from those of other releases, and from all free ports. */
    Member member(String id) {
        int port = 11_001 + 10 * Integer.parseInt(release.split("\\.", -1)[1]) + NODES.indexOf(id);
        return new Member(id, new Address("127.0.0.1", port), new Address("127.0.0.1", port + 5));
    }

    /** The revision of the last acknowledged write. */
    long revision() throws IOException {
        return Long.parseLong(Files.readString(resolve("revision.txt")).strip());
    }

    Store openStore(String node) {
        return Store.open(resolve(node).resolve("store"), CLUSTER_ID, new StoreOptions(1 << 20, 1 << 20, 1 << 20));
    }

    /** Requires every acknowledged write, apart from passwords. */
    void assertWhole(int port) throws IOException {
        for (Expected expected : read("expected.tsv")) {
            if (!expected.isLogin()) {
                expected.assertAt(port);
            }
        }
    }

    /** Requires the last user's password, if the release has users. Each login takes a second of CPU time. */
    void assertPassword(int port) throws IOException {
        Optional<Expected> login =
                Streams.findLast(read("expected.tsv").stream().filter(Expected::isLogin));
        if (login.isPresent()) {
            login.get().assertAt(port);
        }
    }

    /** Requires the past revisions, and the compaction. A restore keeps neither. */
    void assertHistory(int port) throws IOException {
        for (Expected expected : read("history.tsv")) {
            expected.assertAt(port);
        }
    }

    private List<Expected> read(String file) throws IOException {
        return Files.readAllLines(resolve(file)).stream().map(Expected::parse).toList();
    }

    /**
     * Sends a request with the root token, unless it has a token.
     *
     * @param headers each as {@code Name: value}
     */
    static Answer ask(int port, String method, String target, String body, String... headers) throws IOException {
        List<String> words = new ArrayList<>();
        for (String header : headers) {
            words.addAll(List.of(header.split(": ", 2)));
        }
        if (!words.contains("Authorization")) {
            words.addAll(List.of("Authorization", "Bearer " + ROOT_TOKEN));
        }
        return RawHttp.ask(port, method, target, body, words.toArray(String[]::new));
    }

    /** A request and its response. An empty {@code responseHeader} or {@code responseBody} accepts any, and a part of a body follows a tilde. */
    private record Expected(
            int status,
            String method,
            String target,
            String headers,
            String body,
            String responseHeader,
            String responseBody) {
        static Expected parse(String line) {
            String[] fields = line.split("\t", -1);
            return new Expected(
                    Integer.parseInt(fields[0]), fields[1], fields[2], fields[3], fields[4], fields[5], fields[6]);
        }

        boolean isLogin() {
            return target.equals("/v3/auth/authenticate");
        }

        void assertAt(int port) throws IOException {
            Answer response = ask(port, method, target, body, headers.isEmpty() ? new String[0] : headers.split("\\|"));
            String request = String.join(" ", method, target, headers, body);
            assertEquals(status, response.status(), () -> request + ": " + response.text());
            if (!responseHeader.isEmpty()) {
                String[] header = responseHeader.split(": ", 2);
                assertEquals(header[1], response.header(header[0]), request);
            }
            if (responseBody.startsWith("~")) {
                assertTrue(response.text().contains(responseBody.substring(1)), () -> request + ": " + response.text());
            } else if (!responseBody.isEmpty()) {
                assertEquals(responseBody, response.text(), request);
            }
        }
    }
}
