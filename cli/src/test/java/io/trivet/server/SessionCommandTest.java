package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.server.cli.Main;
import io.trivet.testing.JavaProcess;
import io.trivet.testing.Poll;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that go on for a while, or do several things: watch, txn, lock and edit. Each test has keys of its own. */
@Timeout(60)
class SessionCommandTest {
    @TempDir
    private static Path shared;

    @AutoClose
    private static TestNode node;

    @TempDir
    private Path folder;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.settled(shared.resolve("node"));
    }

    private static Run run(InputStream in, ByteArrayOutputStream out, boolean isInteractive, String... arguments) {
        return trivet(in, out, isInteractive, Run.at(node, arguments));
    }

    private static Run run(String... arguments) {
        return run(InputStream.nullInputStream(), new ByteArrayOutputStream(), false, arguments);
    }

    private CompletableFuture<Run> runBeside(String... arguments) {
        return CompletableFuture.supplyAsync(
                () -> run(InputStream.nullInputStream(), out, false, arguments), OwnThread::run);
    }

    private static String put(String key, String value) {
        Run ended = run("put", key, "--json", "--", value).succeeds();
        return ended.out().replaceAll("[^0-9]", "");
    }

    private String text(String name) throws Exception {
        return Files.readString(folder.resolve(name)).strip();
    }

    /**
     * What a script runs to wait for the file "go". It also ends with the test: the build waits for all that it has started. The shell
     * would print that a signal has ended {@code sleep}.
     */
    private String awaitGo() {
        return "exec 2> /dev/null; while [ -d " + folder + " ] && [ ! -e " + folder + "/go ]; do sleep 0.02; done";
    }

    /** The id that a script writes to the file "pid", which is there before its line. */
    private long writtenPid() throws Exception {
        Path file = folder.resolve("pid");
        Poll.until(() -> Files.exists(file) && Files.readString(file).endsWith("\n"));
        return Long.parseLong(text("pid"));
    }

    @Test
    void when_changesAreWatched_then_eachIsALine() {
        String first = put("watch/a", "one\ttwo");
        put("watch/ab", "x");
        run("delete", "watch/a").succeeds();

        String time = "[0-9-]{10}T[0-9:.]+Z";
        String lines = run("watch", "watch/", "--from", first, "--limit", "3").out();
        assertEquals(
                lines,
                run("watch", "watch/", "--from", "oldest", "--limit", "3").out());
        run("watch", "--from", "first").fails(2);
        assertTrue(
                lines.matches(
                        time + "\tput\twatch/a\tone\\\\ttwo\n" + time + "\tput\twatch/ab\tx\n-\tdelete\twatch/a\n"),
                lines);
        String json = run("watch", "watch/a", "--exact", "--from", first, "--limit", "2", "--json")
                .out();
        assertTrue(
                json.startsWith("{\"revision\":" + first + ",\"type\":\"put\",\"key\":\"watch/a\",\"value\":"), json);
        assertTrue(json.endsWith(",\"type\":\"delete\",\"key\":\"watch/a\"}\n"), json);
    }

    @Test
    void when_aWatchBeginsWithWhatThereIs_then_eachChangeIsThereAtOnce() throws Exception {
        put("live/a", "1");
        CompletableFuture<Run> watch = runBeside("watch", "live/", "--initial", "--limit", "2");
        Poll.until(() -> out.toString(StandardCharsets.UTF_8).endsWith("\tput\tlive/a\t1\n"));
        put("live/b", "2");
        assertTrue(watch.get().out().endsWith("\tput\tlive/b\t2\n"), out::toString);
        assertEquals(0, watch.get().code());
    }

    @Test
    void when_comparisonsHoldOrNot_then_theTransactionSaysSo() throws Exception {
        String json = "{\"compare\": [{\"key\": \"txn/boss\", \"exists\": false}],\r\n"
                + " \"then\": [{\"op\": \"put\", \"key\": \"txn/boss\", \"value\": \"ann\"}],\r\n"
                + " \"else\": [{\"op\": \"get\", \"key\": \"txn/boss\"}]}";
        Path file = Files.write(folder.resolve("txn.json"), ("\uFEFF" + json).getBytes(StandardCharsets.UTF_16LE));
        Run first = run("txn", "@" + file).succeeds();
        assertTrue(first.out().startsWith("{\"succeeded\":true,\"revision\":"), first.out());

        InputStream in = new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8));
        Run second = run(in, out, true, "txn", "-").fails(1);
        assertEquals("the comparisons do not hold; instead:\nget txn/boss: ann\n", second.out());

        run("txn", "{\"then\": [{\"op\": \"put\", \"key\": \"txn/boss\"}]}").fails(9, "responds with 400: ", "value");
    }

    @Test
    void when_aHolderHasNoValue_then_noneIsNamed() throws Exception {
        node.send("POST", "/v1/locks/lock/nameless", "{\"ttl\":\"1h\"}");
        Run refused = run("lock", "lock/nameless", "--wait", "0", "--", "false").fails(1);
        assertEquals("trivet: lock/nameless is locked", refused.err().strip());
    }

    @Test
    void when_aCommandNeedsALock_then_itHasThatUntilItEnds() throws Exception {
        String script = "echo \"$TRIVET_LOCK $TRIVET_LOCK_KEY\" > " + folder + "/got; " + awaitGo() + "; exit 7";
        CompletableFuture<Run> first = runBeside("lock", "lock/a b", "--value", "me", "--", "sh", "-c", script);
        Poll.until(() -> Files.exists(folder.resolve("got")));
        Run second = run("lock", "lock/a b", "--wait", "0", "--", "false").fails(1);
        assertEquals("trivet: lock/a b is locked, by me", second.err().strip());

        Files.createFile(folder.resolve("go"));
        assertEquals(7, first.get().code(), () -> first.join().err());
        assertTrue(text("got").matches("lock/a%20b;token=[0-9]+ lock/a b"), text("got"));
        run("get", "lock/a b").fails(1);
        run("lock", "lock/a b", "--wait", "0", "--", "sh", "-c", "kill -9 $$").fails(137);
    }

    @Test
    void when_aLockIsHeldAtLeastAnHour_then_itOutlastsEvenAFailedJob_andOthersDoNotWait() {
        run("lock", "cron/a", "--hold-at-least", "1h", "--", "sh", "-c", "exit 3")
                .fails(3);
        String json = run("get", "cron/a", "--json").out();
        assertTrue(json.matches("(?s).*\"ttl\":\"35[0-9]{2}([0-9]{3}m)?s\".*"), json);
        run("lock", "cron/a", "--hold-at-least", "1h", "--", "true").fails(1, "cron/a is locked");
        String token = json.replaceAll("(?s).*\"create_revision\":([0-9]+).*", "$1");
        assertEquals(409, node.status("PUT", "/v1/locks/cron/a?token=" + token, ""), "nothing restarts its TTL");

        run("lock", "cron/b", "--hold-at-least", "1ms", "--", "sleep", "0.01").succeeds();
        run("get", "cron/b").fails(1);
    }

    @Test
    void when_aKeyHasAnOrdinaryRecord_then_theLockFails_whateverTheCodeForAHeldOne() {
        put("counter", "5");
        run("lock", "counter", "--wait", "0", "--conflict-exit-code", "0", "true")
                .fails(9, "ordinary record");
        run("lock", "counter", "true").fails(9, "ordinary record");
    }

    @Test
    void when_theCodeForAHeldLockIsChosen_then_itDiffersFromTheCommands() {
        node.send("POST", "/v1/locks/code/a", "{\"ttl\":\"1h\",\"value\":\"me\"}");
        run("lock", "code/a", "--wait", "0", "--conflict-exit-code", "75", "true")
                .fails(75, "is locked, by me");
        assertEquals(new Run(0, "", ""), run("lock", "code/a", "--wait", "0", "--conflict-exit-code", "0", "false"));
        run("lock", "code/b", "--conflict-exit-code", "75", "false").fails(1);
        run("lock", "code/b", "--conflict-exit-code", "256", "true").fails(2);
    }

    /** In a process of its own, whose standard error the shell writes to. */
    @Test
    @Tag("gate")
    void when_theProgramIsMissing_then_theShellSaysSo() throws Exception {
        Process lock = JavaProcess.of(
                        Main.class,
                        "lock",
                        "missing/a",
                        "--endpoint",
                        "http://127.0.0.1:" + node.port(),
                        "--",
                        "/no/such/program")
                .start();
        String said = new String(lock.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(127, lock.waitFor(), said);
        assertTrue(said.contains("/no/such/program"), said);
    }

    @Test
    @Tag("gate")
    void when_theLockIsLost_then_allThatWasStartedIsKilled() throws Exception {
        String script = "trap '' TERM; sleep 60 & echo $! > " + folder + "/pid; wait; sleep 60";
        CompletableFuture<Run> lock = runBeside("lock", "lost/a", "--ttl", "5s", "--", "sh", "-c", script);
        ProcessHandle child = ProcessHandle.of(writtenPid()).orElseThrow();
        run("delete", "lost/a").succeeds();
        assertEquals(11, lock.get().code(), () -> lock.join().err());
        assertTrue(
                lock.get().err().contains("the lock lost/a was lost"),
                lock.get().err());
        child.onExit().get(10, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "USR1", "USR2"})
    void when_aSignalComes_then_theCommandGetsIt(String signal) {
        assertEquals(9, runUntil(signal, signal));
    }

    /** bin/trivet sends SIGVTALRM for SIGQUIT, which a JVM keeps for itself. */
    @Test
    @Tag("gate") // CI runs the others on a terminal
    void when_quitComes_then_theCommandGetsIt() throws Exception {
        assumeTrue(knowsDefaultSignals(), "env cannot unblock SIGQUIT here");
        assumeFalse(isInForeground(), "a terminal sends SIGQUIT to the command itself");
        assertEquals(9, runUntil("VTALRM", "QUIT"));
    }

    /** Runs a command that sends a signal to this process and waits for it; returns 9 if it comes. */
    private int runUntil(String sent, String received) {
        String script = "trap 'exit 9' " + received + "; kill -" + sent + " "
                + ProcessHandle.current().pid() + "; " + awaitGo();
        return run("lock", "signal/" + sent, "--", "sh", "-c", script).code();
    }

    /** Of a terminal, by which {@code mvn} may have been started. */
    private static boolean isInForeground() throws Exception {
        String status = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = status.substring(status.lastIndexOf(')') + 2).split(" ", -1);
        return fields[2].equals(fields[5]);
    }

    private static boolean knowsDefaultSignals() throws Exception {
        return new ProcessBuilder("env", "--default-signal=QUIT", "true")
                        .start()
                        .waitFor()
                == 0;
    }

    @Test
    void when_aCommandIsToEnd_then_whatItRunsEndsToo() throws Exception {
        String script = "sleep 60 & echo $! > " + folder + "/pid; wait; wait";
        CompletableFuture<Run> lock = runBeside("lock", "end/a", "--", "sh", "-c", script);
        ProcessHandle child = ProcessHandle.of(writtenPid()).orElseThrow();
        new ProcessBuilder(
                        "kill", "-TERM", String.valueOf(ProcessHandle.current().pid()))
                .start();
        assertEquals(143, lock.get().code(), () -> lock.join().err());
        child.onExit().get(10, TimeUnit.SECONDS);
    }

    @Test
    void when_aCommandLeavesSomethingRunning_then_theLockIsKeptUntilThatEnds() throws Exception {
        String script = "(" + awaitGo() + ") & echo $$ > " + folder + "/pid; exit 3";
        CompletableFuture<Run> lock = runBeside("lock", "rest/a", "--", "sh", "-c", script);
        long command = writtenPid();
        Poll.until(() -> ProcessHandle.of(command).isEmpty());
        run("lock", "rest/a", "--wait", "0", "--", "true").fails(1);
        Files.createFile(folder.resolve("go"));
        assertEquals(3, lock.get().code(), () -> lock.join().err());
        run("lock", "rest/a", "--", "true").succeeds();
    }

    @Test
    void when_aLocksCommandWouldLoseAnArgument_then_itIsNotRun() {
        run("lock", "words/a", "true", "--timeout", "5s").fails(2, "may be meant for it");
        run("lock", "words/a", "true", "--", "file").fails(2, "may be meant for it");
        run("lock", "words/a", "--timeout", "5s", "true", "file").succeeds();
        run("lock", "words/a", "--", "true", "--timeout", "--").succeeds();
    }

    @Test
    void when_theEditorSavesAnotherCharset_then_nothingIsWritten() throws Exception {
        put("latin/a", "cafe");
        Run refused = run("edit", "latin/a", "--editor", "printf 'caf\\351' >").fails(1, "has not saved UTF-8");
        assertEquals("cafe", run("get", "latin/a").out());
        Path draft = Path.of(refused.err().strip().replaceAll("(?s).* ", ""));
        Files.delete(draft);
        Files.delete(draft.getParent());
    }

    @Test
    void when_aValueIsEdited_then_onlyThatIsChanged() throws Exception {
        run("put", "edit/a.yaml", "port: 1", "--ttl", "1h", "--content-type", "application/yaml")
                .succeeds();
        String editor = "f() { ls -l \"$1\" > " + folder + "/file; echo 'port: 2' > \"$1\"; }; f";
        run("edit", "edit/a.yaml", "--editor", editor).succeeds();
        assertTrue(text("file").startsWith("-rw-------") && text("file").endsWith("/a.yaml"), text("file"));
        assertFalse(Files.exists(Path.of(text("file").replaceAll("^[^/]*", ""))), text("file"));
        String json = run("get", "edit/a.yaml", "--json").out();
        assertTrue(json.contains("\"value\":\"port: 2\",\"content_type\":\"application/yaml\""), json);
        assertTrue(json.contains("\"ttl\":\"3"), json);

        run("edit", "edit/new", "--editor", "printf 'a\\nb\\n' | cp /dev/stdin").succeeds();
        assertEquals("a\nb", run("get", "edit/new").out());
    }

    @Test
    void when_thereIsNothingToSave_then_nothingIsWritten() {
        String revision = put("same/a", "1\n");
        run("edit", "same/a", "--editor", "true").succeeds();
        Run failed = run("edit", "same/a", "--editor", "false").fails(1);
        assertEquals(
                "trivet: nothing is written: the editor has exited with 1",
                failed.err().strip());
        assertTrue(run("get", "same/a", "--json").out().contains("\"mod_revision\":" + revision + ","));

        put("same/bytes", "a\0b");
        Run refused = run("edit", "same/bytes", "--editor", "touch " + folder + "/opened");
        refused.fails(1);
        assertTrue(refused.err().startsWith("trivet: same/bytes is no text"), refused.err());
        assertFalse(Files.exists(folder.resolve("opened")));
    }

    @Test
    void when_somebodyElseWasQuicker_then_bothTextsAreKept() throws Exception {
        put("both/a", "old");
        String editor = "f() { echo mine > \"$1\"; touch " + folder + "/open; " + awaitGo() + "; }; f";
        CompletableFuture<Run> edit = runBeside("edit", "both/a", "--editor", editor);
        Poll.until(() -> Files.exists(folder.resolve("open")));
        put("both/a", "theirs");
        Files.createFile(folder.resolve("go"));
        assertEquals(1, edit.get().code());
        assertEquals("theirs", run("get", "both/a").out());
        Path kept = Path.of(edit.get().err().strip().replaceAll("(?s).* ", ""));
        assertEquals("mine\n", Files.readString(kept));
        Files.delete(kept);
        Files.delete(kept.getParent());
    }
}
