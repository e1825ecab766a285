package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.client.Lock;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Token;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A command's token is revoked while it runs, and its file gets another only after the node has refused it. */
@Tag("gate")
@Timeout(60)
@Isolated("its commands take the signals of this process")
class TokenRotationTest {
    @TempDir
    private static Path shared;

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static TrivetClient root;

    @TempDir
    private Path folder;

    private Token.Created token;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.settled(shared.resolve("node"), "auth.root_token=secret");
        root = TrivetClient.builder(node.uri("").toString()).token("secret").build();
    }

    @BeforeEach
    void writeNewToken() throws IOException {
        token = root.createToken("team", Duration.ofHours(1), Permission.writePrefix("team/"));
        Files.writeString(folder.resolve("token"), token.secret());
    }

    private Running run(String command, String... arguments) {
        Stream<String> first = Stream.of(command, "--token-file=" + folder.resolve("token"));
        return new Running(node, Stream.concat(first, Stream.of(arguments)).toArray(String[]::new));
    }

    private static double refusals() {
        return node.send("GET", "/metrics", null, "Authorization", "Bearer secret")
                .body()
                .lines()
                .filter(line -> line.contains("_count{") && line.contains("\"401\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /** The file is missing for one request, and empty for another. */
    private void rotateBadly(Running command) throws Exception {
        root.deleteToken(token.id());
        Files.delete(folder.resolve("token"));
        awaitRefusal(command);
        Files.createFile(folder.resolve("token"));
        awaitRefusal(command);
        writeNewToken();
    }

    private static void awaitRefusal(Running command) throws Exception {
        double before = refusals();
        command.await(() -> refusals() > before);
    }

    @Test
    void when_aWatchesTokenIsRotated_then_itMissesNothing() throws Exception {
        root.put("team/watch/a", "1");
        try (Running watch = run("watch", "team/watch/", "--initial", "--limit=2")) {
            watch.awaitPrinted("team/watch/a");
            rotateBadly(watch);
            root.put("team/watch/b", "2");
            watch.awaitExit().succeeds("team/watch/b");
        }
    }

    @Test
    void when_aMirrorsTokenIsRotated_then_itFollowsOn() throws Exception {
        root.put("team/mirror/a", "1");
        try (Running mirror = run("mirror", "team/mirror/", folder + "/m", "--settle=0ms")) {
            mirror.await(() -> Files.exists(folder.resolve("m/a")));
            rotateBadly(mirror);
            root.put("team/mirror/b", "2");
            mirror.await(() -> Files.exists(folder.resolve("m/b")));
        }
    }

    @Test
    void when_aMirrorsTokenIsOnlyRevoked_then_itNamesThe401() throws Exception {
        try (Running mirror = run("mirror", "team/none/", folder + "/m", "--timeout=2s")) {
            mirror.awaitPrinted("no key begins with team/none/ yet");
            root.deleteToken(token.id());
            mirror.awaitPrinted("401");
        }
    }

    @Test
    void when_aHoldersTokenIsRotated_then_itKeepsItsLock_andReleasesIt() throws Exception {
        String job = "cd " + folder + "; touch busy; while [ -e busy ]; do sleep 0.02; done";
        try (Running lock = run("lock", "team/held", "--ttl=5s", "--", "sh", "-c", job)) {
            lock.await(() -> Files.exists(folder.resolve("busy")));
            rotateBadly(lock);
            Files.delete(folder.resolve("busy"));
            lock.awaitExit().succeeds();
            assertEquals(0, root.count(Range.prefix("team/held")));
        }
    }

    @Test
    void when_aWaitersTokenIsRotated_then_itGetsTheLock() throws Exception {
        Lock held = root.lock("team/wanted");
        try (Running lock = run("lock", "team/wanted", "--", "true")) {
            lock.await(() -> !root.locks(Range.prefix("team/wanted"))
                    .locks()
                    .getFirst()
                    .waiters()
                    .isEmpty());
            rotateBadly(lock);
            held.close();
            lock.awaitExit().succeeds();
        }
    }

    @Test
    void when_aHoldersTokenIsOnlyRevoked_then_lockNamesThe401() throws Exception {
        try (Running lock = run("lock", "team/lost", "--ttl=2s", "--", "sleep", "60")) {
            lock.await(() -> root.get("team/lost").isPresent());
            root.deleteToken(token.id());
            lock.awaitExit().fails(11, "responds with 401");
        }
    }

    @Test
    void when_theTokenWasNeverValid_then_theCommandDoesNotWaitForAnother() {
        root.deleteToken(token.id());
        trivet(Run.at(node, "lock", "team/a", "--token-file=" + folder.resolve("token"), "--timeout=1h", "true"))
                .fails(9, "responds with 401");
    }
}
