package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Operation;
import io.trivet.client.Transaction;
import io.trivet.client.TrivetClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The commands mirror and exec against a node. Each test has keys of its own. */
@Tag("gate")
@Timeout(60)
@Isolated("its commands take the signals of this process")
class FollowCommandTest {
    private static final String SOON = "--settle=1ms";

    @TempDir
    private static Path shared;

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static TrivetClient client;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.settled(shared.resolve("node"));
        client = TrivetClient.builder(node.uri("").toString()).build();
    }

    /** A shell command that works in the test's directory, and whose output is the file "log". */
    private String script(String text) {
        return "cd " + folder + "; exec >> log 2> /dev/null; " + text;
    }

    /** A command that lives until there is a file "go". */
    private Running exec(String prefix, String text) {
        String wait = "; while [ -e log ] && [ ! -e go ]; do sleep 0.02; done; exit 7";
        return new Running(node, "exec", prefix, SOON, "--stop-timeout=200ms", "--", "sh", "-c", script(text + wait));
    }

    private Running mirror(String prefix, String onChange) {
        return new Running(
                node, "mirror", prefix, folder + "/m", SOON, "--timeout=1s", "--on-change", script(onChange));
    }

    private List<String> log() throws IOException {
        Path log = folder.resolve("log");
        return Files.exists(log) ? Files.readAllLines(log) : List.of();
    }

    private void awaitLog(Running command, String... lines) throws Exception {
        command.await(() -> log().size() >= lines.length);
        assertEquals(List.of(lines), log());
    }

    private static void putBoth(String one, String other, String value) {
        client.transact(Transaction.when().then(Operation.put(one, value), Operation.put(other, value)));
    }

    @Test
    void when_aPrefixIsMirrored_then_eachTransactionIsOneReaction_evenIfThatFails() throws Exception {
        putBoth("shop/a", "shop/b", "1");
        putBoth("shopping/c", "shop/../d", "x");
        try (Running mirror = mirror("shop", "echo $(ls m) $(cat m/*); exit 3")) {
            awaitLog(mirror, "a b 11");
            putBoth("shop/a", "shop/b", "2");
            awaitLog(mirror, "a b 11", "a b 22");
            client.put("shop/a", "2");
            client.delete("shop/b");
            awaitLog(mirror, "a b 11", "a b 22", "a 2");
            assertEquals(2, mirror.printed().split("skipping shop/../d", -1).length, mirror::printed);
            assertTrue(mirror.printed().contains("--on-change has exited with 3"), mirror::printed);
            trivet(Run.at(node, "mirror", "shop", folder + "/m")).fails(2, "another mirror is using");
        }
    }

    @Test
    void when_mirrorRunsOnce_then_itReactsOnlyToAChange() throws Exception {
        long revision = client.put("once/a", "1");
        String[] once = Run.at(
                node,
                "mirror",
                "once/",
                folder + "/m",
                "--once",
                "--on-change",
                script("echo $TRIVET_REVISION; exit 3"));
        trivet(once).fails(3);
        trivet(once).succeeds();
        assertEquals(List.of(String.valueOf(revision)), log());
    }

    @Test
    void when_aFileInTheWayGoes_then_itsKeyIsMirroredWithoutAChange() throws Exception {
        putBoth("way/a", "way/b", "1");
        Path theirs =
                Files.writeString(Files.createDirectory(folder.resolve("m")).resolve("a"), "x");
        try (Running mirror = mirror("way/", "echo $(cat m/*)")) {
            awaitLog(mirror, "x1");
            Files.delete(theirs);
            awaitLog(mirror, "x1", "11");
        }
    }

    @Test
    void when_theClusterIsDown_andThenEmpty_then_theFilesStay() throws Exception {
        for (int i = 0; i < 5; i++) { // more revisions than a new cluster has
            putBoth("lost/a", "lost/b", "1");
        }
        try (Running mirror = mirror("lost/", "echo $(cat m/*)")) {
            awaitLog(mirror, "11");
            node.abandon();
            mirror.awaitPrinted("cannot follow lost/");
            TestNode.deleteTree(node.config().dataDir());
            node.start();
            mirror.awaitPrinted("the cluster was replaced");
            client.put("lost/c", "2");
            awaitLog(mirror, "11", "2");
            mirror.awaitPrinted("following lost/ again");
        }
    }

    @Test
    void when_theVariablesChange_then_theCommandRestarts_afterAllItsProcessesAreGone() throws Exception {
        putBoth("env/A", "env/B", "1\n");
        String isOldAlive = "grep -qs '^State:.[RS]' /proc/$(cat pid)/status && [ -e pid ] && echo overlap";
        try (Running exec = exec("env", isOldAlive + "; trap '' TERM; (sleep 60 & echo $! > pid); echo \"$A$B.\"")) {
            awaitLog(exec, "11.");
            client.put("env/A", "1");
            client.put("env/PATH", "secret");
            exec.awaitPrinted("skipping env/PATH");
            putBoth("env/A", "env/B", "2");
            awaitLog(exec, "11.", "22.");
            Files.createFile(folder.resolve("go"));
            Run ended = exec.awaitExit().fails(7, "--allow PATH");
            assertEquals(2, ended.err().split("restarted", -1).length, ended::err);
            assertFalse(ended.all().contains("secret"));
        }
    }

    @Test
    void when_theEnvironmentIsTooLarge_then_theCommandKeepsRunning() throws Exception {
        client.put("large/A", "1");
        try (Running exec = exec("large/", "trap 'echo stopped; exit' TERM; echo $A")) {
            awaitLog(exec, "1");
            client.put("large/A", "x".repeat(200_000));
            exec.awaitPrinted("the command keeps its environment");
            assertEquals(List.of("1"), log());
            trivet(Run.at(node, "exec", "large/", "--", "true")).fails(126);
            client.put("large/A", "2");
            awaitLog(exec, "1", "stopped", "2");
        }
    }

    @Test
    void when_aChangeComesWhileTheCommandShutsDown_then_itIsNotRestarted() throws Exception {
        String self = "kill -TERM " + ProcessHandle.current().pid();
        try (Running exec = exec("stop/", "trap 'echo stopping' TERM; " + self)) {
            awaitLog(exec, "stopping");
            putBoth("stop/A", "stop/no name", "1");
            exec.awaitPrinted("skipping");
            Files.createFile(folder.resolve("go"));
            assertFalse(exec.awaitExit().fails(7).err().contains("restarted"));
            assertEquals(List.of("stopping"), log());
        }
    }
}
