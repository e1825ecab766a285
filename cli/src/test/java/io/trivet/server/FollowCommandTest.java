package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.client.Operation;
import io.trivet.client.Transaction;
import io.trivet.client.TrivetClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    private Run mirrorOnce(String prefix, String directory, String... options) {
        List<String> arguments = new ArrayList<>(List.of("mirror", prefix, folder + "/" + directory, "--once"));
        arguments.addAll(List.of(options));
        return trivet(Run.at(node, arguments.toArray(String[]::new)));
    }

    private String mode(String file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(file)));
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
            client.delete("shop/b");
            awaitLog(mirror, "a b 11", "a b 22", "a 2");
            assertEquals(2, mirror.printed().split("cannot use shop/../d", -1).length, mirror::printed);
            assertTrue(mirror.printed().contains("--on-change has exited with 3"), mirror::printed);
            trivet(Run.at(node, "mirror", "shop", folder + "/m")).fails(2, "another mirror is using");
        }
    }

    @Test
    void when_mirrorRunsOnce_then_itReactsToAChange_untilThatSucceeds() throws Exception {
        String revision = String.valueOf(client.put("once/a", "1"));
        String onChange = "--on-change=" + script("echo $TRIVET_REVISION; [ -e go ] || exit 3");
        mirrorOnce("once/", "m", onChange).fails(3);
        mirrorOnce("once/", "m", onChange).fails(3);
        Files.createFile(folder.resolve("go"));
        mirrorOnce("once/", "m", onChange).succeeds();
        mirrorOnce("once/", "m", onChange).succeeds();
        assertEquals(List.of(revision, revision, revision), log());
    }

    @Test
    void when_aKeyGetsNoFile_then_mirrorOnceFails() throws Exception {
        putBoth("part/a", "part/b", "1");
        Files.writeString(Files.createDirectory(folder.resolve("m")).resolve("a"), "x");
        mirrorOnce("part/", "m").fails(6, "is in the way");
        client.put("part/c//d", "1");
        mirrorOnce("part/", "other").fails(6, "part/c//d");
    }

    @Test
    void when_aFileIsReplaced_then_itKeepsItsMode() throws Exception {
        putBoth("kept/a", "kept/b", "1");
        mirrorOnce("kept/", "m").succeeds();
        Files.setPosixFilePermissions(folder.resolve("m/a"), PosixFilePermissions.fromString("r--r--r--"));
        putBoth("kept/a", "kept/b", "2");
        mirrorOnce("kept/", "m").succeeds();
        assertEquals("2", Files.readString(folder.resolve("m/a")));
        assertEquals(List.of("r--r--r--", "rw-------"), List.of(mode("m/a"), mode("m/b")));
    }

    @Test
    void when_aFileIsReplaced_then_itKeepsItsOwners_andANewOneHasTheGroupOfASetgidDirectory() throws Exception {
        assumeTrue(Files.getAttribute(folder, "unix:uid").equals(0), "only root can give files away");
        client.put("owned/a", "1");
        mirrorOnce("owned/", "m").succeeds();
        Files.setAttribute(folder.resolve("m/a"), "unix:uid", 71);
        Files.setAttribute(folder.resolve("m/a"), "unix:gid", 72);
        Files.setAttribute(folder.resolve("m"), "unix:gid", 73);
        Files.setAttribute(folder.resolve("m"), "unix:mode", 02750);
        putBoth("owned/a", "owned/b/c", "2");
        mirrorOnce("owned/", "m").succeeds();
        assertEquals(71, Files.getAttribute(folder.resolve("m/a"), "unix:uid"));
        assertEquals(72, Files.getAttribute(folder.resolve("m/a"), "unix:gid"));
        assertEquals(73, Files.getAttribute(folder.resolve("m/b/c"), "unix:gid"));
    }

    @Test
    void when_aModeIsChosen_then_allOwnFilesHaveIt_andItsReadersMayEnterTheDirectories() throws Exception {
        client.put("mode/a/b", "1");
        mirrorOnce("mode/", "new/m", "--mode=644").succeeds();
        assertEquals("rw-r--r--", mode("new/m/a/b"));
        for (String directory : List.of("new", "new/m", "new/m/a")) {
            assertEquals("rwxr-xr-x", mode(directory), directory);
        }
        mirrorOnce("mode/", "new/m", "--mode=0440").succeeds();
        assertEquals("r--r-----", mode("new/m/a/b"));
        assertEquals("rwxr-x---", mode("new/m/a"));
        assertEquals("rwx------", mode("new/m/.trivet-mirror"));
        mirrorOnce("mode/", "new/m", "--mode=4755").fails(2, "such as 644");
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
        putBoth("lost/a", "lost/b", "1");
        mirrorOnce("lost/", "stopped").succeeds();
        try (Running mirror = mirror("lost/", "echo $(cat m/*)")) {
            awaitLog(mirror, "11");
            node.abandon();
            mirror.awaitPrinted("cannot follow lost/");
            TestNode.deleteTree(node.config().dataDir());
            node.start();
            mirror.awaitPrinted("the cluster was replaced");
            for (int i = 0; i < 100; i++) { // a higher revision proves nothing
                client.put("other", "1");
            }
            mirrorOnce("lost/", "stopped").fails(9, "the cluster was replaced");
            assertEquals("1", Files.readString(folder.resolve("stopped/a")));

            client.put("lost/c", "2");
            awaitLog(mirror, "11", "2");
            mirror.awaitPrinted("following lost/ again");
            mirrorOnce("lost/", "stopped").succeeds();
            client.delete("lost/c");
            awaitLog(mirror, "11", "2", "");
            mirrorOnce("lost/", "stopped").succeeds();
            assertFalse(Files.exists(folder.resolve("stopped/c")));
        }
    }

    @Test
    void when_theVariablesChange_then_theCommandRestarts_afterAllItsProcessesAreGone() throws Exception {
        putBoth("env/A", "env/B", "1\n");
        String isOldAlive = "grep -qs '^State:.[RS]' /proc/$(cat pid)/status && [ -e pid ] && echo overlap";
        try (Running exec = exec("env", isOldAlive + "; trap '' TERM; (sleep 60 & echo $! > pid); echo \"$A$B.\"")) {
            awaitLog(exec, "11.");
            client.put("env/A", "1");
            putBoth("env/A", "env/PATH", "secret");
            exec.awaitPrinted("the command keeps its environment");
            putBoth("env/A", "env/B", "2");
            client.delete("env/PATH");
            awaitLog(exec, "11.", "22.");
            Files.createFile(folder.resolve("go"));
            Run ended = exec.awaitExit().fails(7, "--allow PATH");
            assertEquals(2, ended.err().split("restarted", -1).length, ended::err);
            assertFalse(ended.all().contains("secret"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ENV", "JAVA_OPTS", "db-host"})
    void when_aKeyCannotBeAVariable_then_theCommandDoesNotStart(String name) throws Exception {
        String prefix = "unset/" + name + "/";
        putBoth(prefix + "A", prefix + name, "1");
        trivet(Run.at(node, "exec", prefix, "--", "sh", "-c", script("echo ran")))
                .fails(2, prefix + name);
        assertEquals(List.of(), log());
    }

    /** The server stops its worker in its own way. A script that has started the server dies of the signal. */
    @ParameterizedTest
    @CsvSource({"exec, exec sh server", "exec, sh server; :", "lock, exec sh server", "lock, sh server; :"})
    void when_aServerIsToStop_then_itGetsTheSignalOnce_andItsWorkerNone(String wrapper, String start) throws Exception {
        Files.writeString(folder.resolve("server"), """
                (while [ -e log ] && [ ! -e go ]; do sleep 0.02; done; exit 5) &
                trap 'echo TERM; : > go' TERM
                kill -TERM PID
                until [ -e go ]; do sleep 0.02; done
                wait $!
                echo worker $?
                """.replace(
                        "PID", "" + ProcessHandle.current().pid()));
        trivet(Run.at(node, wrapper, "server", "--", "sh", "-c", script(start)));
        assertEquals(List.of("TERM", "worker 5"), log());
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
            client.put("stop/A", "1");
            exec.awaitPrinted("the command is stopping");
            Files.createFile(folder.resolve("go"));
            assertFalse(exec.awaitExit().fails(7).err().contains("restarted"));
            assertEquals(List.of("stopping"), log());
        }
    }
}
