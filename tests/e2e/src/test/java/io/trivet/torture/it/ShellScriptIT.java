package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.FreePorts;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a script relies on: exit code 0 means that it was done, 1 is an answer, and standard output has only data. */
@Tag("release:tools")
@EnabledOnOs(OS.LINUX)
class ShellScriptIT {
    private static final Path BIN = ProjectRoot.find().directory().resolve("bin");
    private static final String NOISY = "export TRIVET_JAVA_OPTS=-Xlog:gc JAVA_TOOL_OPTIONS=-verbose:class; ";

    @TempDir
    private static Path directory;

    private static Process node;
    private static String endpoint;

    @BeforeAll
    static void start() throws IOException {
        List<Integer> ports = FreePorts.some(2);
        endpoint = "127.0.0.1:" + ports.get(0);
        Files.writeString(
                directory.resolve("node.yaml"),
                "members: [{id: node1, http: '" + endpoint + "', raft: '127.0.0.1:" + ports.get(1)
                        + "'}]\nnode_id: node1\n");
        ProcessBuilder builder = new ProcessBuilder(BIN + "/trivet", "server", "--config", "node.yaml")
                .directory(directory.toFile())
                .redirectOutput(directory.resolve("node.out").toFile())
                .redirectError(directory.resolve("node.err").toFile());
        builder.environment().putAll(Map.of("TRIVET_BUILD", "never", "TRIVET_JAVA_OPTS", "-Xlog:gc"));
        node = builder.start();
        bash("until trivet put k value; do kill -0 " + node.pid() + " || exit; done")
                .checked();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        node.destroyForcibly().waitFor();
    }

    private static Tool bash(String script) {
        Map<String, String> environment =
                Map.of("PATH", BIN + ":" + System.getenv("PATH"), "TRIVET_ENDPOINT", endpoint, "LC_ALL", "C.UTF-8");
        List<String> command = List.of("bash", "-c", "cd \"$0\"; set -o pipefail; " + script, directory.toString());
        return Tool.run(Checkout.LIMIT, environment, command);
    }

    private static Tool assertEnds(int code, String output, String script) {
        Tool tool = bash(script);
        assertEquals(code, tool.exitCode(), tool::toString);
        assertEquals(output, tool.output());
        return tool;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            70 | TRIVET_JAVA_OPTS=-Xmx32m trivet get k
            70 | TRIVET_JAVA_OPTS=word trivet put k other
            70 | JAVA_TOOL_OPTIONS=-Xss1 trivet delete k
            70 | ulimit -v 300000; trivet txn {}
            70 | TRIVET_JAVA_OPTS=-Xmx32m trivet lock l -- true
            70 | TRIVET_JAVA_OPTS=-Xmx32m trivet edit k
            70 | mkdir gone; cd gone; rmdir ../gone; trivet get k
            70 | TRIVET_JAVA_OPTS=-Xmx32m trivet export
            1  | TRIVET_JAVA_OPTS=-Xmx32m trivet snapshot save -
            """)
    void when_theJvmCannotStart_then_thatIsNoAnswer(int code, String script) {
        Tool tool = assertEnds(code, "", script);
        assertTrue(tool.messages().matches("(?s).*(Error|stack size).*"), tool::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"trivet get missing", "trivet lock l -- false", "trivet edit k --editor false"})
    void when_theAnswerIsNo_then_theCodeIs1(String script) {
        assertEnds(1, "", "export TMPDIR=$PWD; " + script);
    }

    @Test
    void when_theJvmLogs_then_standardOutputHasOnlyData() throws IOException {
        assertTrue(assertEnds(0, "value", NOISY + "trivet get k").messages().contains("[gc"));
        assertEnds(0, "child\n", NOISY + "trivet lock l -- echo child");
        assertEnds(0, "value", NOISY + "trivet edit k --editor cat");
        assertEnds(0, "", "(" + NOISY + "trivet export k) | trivet import - --dry-run >&2");
        assertEnds(0, "", "(" + NOISY + "trivet snapshot save -) > backup && trivet snapshot verify backup >&2");
        assertFalse(Files.readString(directory.resolve("node.out")).contains("[gc"));
    }

    @Test
    void when_descriptorsAreShared_then_theyKeepTheirPlaceAndNumber() {
        assertEnds(0, "<value,child>", "printf '<'; trivet get k; printf ,; trivet lock l -- printf child; printf '>'");
        assertEnds(0, "3", "printf 3 > in; trivet put fd @/dev/fd/3 3< in 4< in && trivet get fd 2>&-");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ',', textBlock = """
            6, trivet get k > /dev/full
            6, trivet get k >&-
            6, trivet status > /dev/full
            6, trivet --version >&-
            6, trivet snapshot save - > /dev/full
            6, exec 3> >(:); wait $!; trivet export >&3
            6, exec 3> >(:); wait $!; trivet snapshot save - >&3
            0, exec 3> >(:); wait $!; trivet status >&3 && trivet list >&3 && cluster logs >&3
            2, trivet put empty - <&-
            0, trivet put quiet v >&- 2>&- <&-
            """)
    void when_aStreamIsUnusable_then_aCommandThatNeedsItFails(int code, String script) {
        assertEnds(code, "", script);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "trivet put k $'caf\\xe9'",
                "trivet put $'caf\\xe9' v",
                "trivet put k $'\\xef\\xbf\\xbd'",
                "trivet snapshot save $'caf\\xe9'",
                "trivet lock l -- touch $'caf\\xe9'",
                "EDITOR=$'touch caf\\xe9' trivet edit k",
                "printf 'put k caf\\xe9' > arguments; trivet @arguments",
                "mkdir $'d\\xe9'; cd $'d\\xe9'; trivet certs out --config ../node.yaml"
            })
    void when_javaWouldChangeBytes_then_theyAreRefused(String script) {
        Tool tool = assertEnds(2, "", script);
        assertTrue(tool.messages().contains("is not valid UTF-8"), tool::toString);
    }

    @Test
    void when_bytesAreValidOrOnlyPassedOn_then_theyAreKept() {
        assertEnds(0, "\uFFFD", "printf '\\xef\\xbf\\xbd' | trivet put odd - && trivet get odd");
        assertEnds(0, " e9 0a\n", "EDITOR=$'\\xe9' trivet lock l -- printenv EDITOR | od -An -tx1");
        assertEnds(0, " e9 0a\n", "lower=$'\\xe9' trivet lock l -- printenv lower | od -An -tx1");
    }

    @ParameterizedTest
    @CsvSource({"de_DE, ISO-8859-1, k\\xe4se, käse", "zh_CN, GBK, \\xb6\\xab\\xbe\\xa9, 东京"})
    void when_theLocaleIsNotUtf8_then_aListedKeyCanBeDeleted(
            String language, String charset, String typed, String key) {
        assertEnds(
                0,
                "CHARSET/KEY\n{\"deleted\":1}\n".replace("CHARSET", charset).replace("KEY", key),
                """
                localedef -i LANGUAGE -f CHARSET "$PWD/CHARSET" || exit
                other() { env LOCPATH="$PWD" LC_ALL=CHARSET trivet "$@"; }
                other put CHARSET/$'TYPED' v && trivet list CHARSET/ --keys || exit
                other delete "$(other list CHARSET/ --keys)" --json
                """.replace("LANGUAGE", language).replace("CHARSET", charset).replace("TYPED", typed));
    }

    @Test
    void when_aPipeIsLargerThanTheHeap_then_itIsCheckedAllTheSame() {
        Tool tool = assertEnds(8, "", """
                yes "{\\"key\\":\\"piped\\",\\"value\\":\\"$(printf %1000s)\\"}" | head -200000 |
                  TRIVET_JAVA_OPTS='-Xms32m -Xmx32m' trivet import -
                """);
        assertTrue(tool.messages().contains("after 200000 records"), tool::toString);
        assertEnds(1, "", "trivet get piped");
    }

    /** The value is larger than a pipe's buffer, so the JVM runs once it is written. The JVM holds the other pipe until it exits. */
    @ParameterizedTest
    @CsvSource({"TERM, 143", "INT, 130", "HUP, 129", "KILL, 137"})
    void when_aCommandGetsASignal_then_itsJvmExits(String signal, int code) {
        assertEnds(code, "", """
                mkdir SIGNAL; cd SIGNAL; mkfifo in out
                env --default-signal trivet put signal - < in > out & command=$!
                exec 3> in 4< out
                head -c 2000000 /dev/zero >&3
                kill -SIGNAL $command
                cat <&4
                wait $command
                """.replace("SIGNAL", signal));
    }

    @Test
    void when_thereIsNoDevFd_then_theCodesAreTheSame() {
        assertEnds(0, "value 0 1 70", """
                touch null
                unshare --map-root-user --mount bash -c '
                  mount --bind /dev/null null && mount -t tmpfs none /dev && ln -s "$PWD/null" /dev/null || exit
                  trivet get k; printf " $?"
                  trivet get missing; printf " $?"
                  TRIVET_JAVA_OPTS=-Xmx32m trivet get k; printf " $?"'
                """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server --set data_dir=disk/data --config node.yaml",
                "server --check --set data_dir=disk/data --config node.yaml",
                "snapshot save disk --keep 1",
                "restore disk/old --config node.yaml --set data_dir=restored",
                "archive extract archive disk/new --latest"
            })
    void when_aDiskIsNotMounted_then_nothingBeneathItIsUsed(String command) {
        Tool tool = bash("""
                cd "$(mktemp -d -p .)"; cp ../node.yaml .
                mkdir disk; echo "/dev/sdz $(pwd -P)/disk ext4 nofail" > fstab
                unshare --map-root-user --mount bash -c 'mount --bind fstab /etc/fstab && trivet COMMAND' 2>&1
                """.replace("COMMAND", command));
        assertNotEquals(0, tool.exitCode(), tool::toString);
        assertTrue(tool.output().contains("disk is not mounted"), tool::toString);
    }

    @Test
    void when_theLocaleCannotNameAnotherDisk_then_aBackupIsSaved() {
        assertEnds(0, "", """
                cd "$(mktemp -d -p .)"; localedef -i zh_CN -f GBK "$PWD/GBK" || exit
                export label=$'\\xe6\\x96\\xb0\\xe5\\x8a\\xa0\\xe5\\x8d\\xb7'; mkdir "$label"
                unshare --map-root-user --mount bash -c '
                  mount -t tmpfs none "$label" && env LOCPATH="$PWD" LC_ALL=GBK trivet snapshot save beside >&2'
                code=$?; rmdir "$label"; exit $code
                """);
    }

    /** Ctrl-C goes to the process group. A shell goes on if its command then exits, and is not killed by the signal. */
    @ParameterizedTest
    @ValueSource(strings = {"put loop @in", "lock loop -- cat in", "status --config in"})
    void when_ctrlCInterruptsACommand_then_theLoopEnds(String command) {
        assertEnds(130, "", """
                cd "$(mktemp -d -p .)"; mkfifo in
                setsid env --default-signal bash -c 'for _ in 1; do trivet COMMAND; echo went on; done' & shell=$!
                exec 3> in
                kill -INT -- -$shell
                wait $shell
                """.replace("COMMAND", command));
    }

    @Test
    void when_aLocksCommandExitsWithTheCodeOfASignal_then_itIsKept() {
        assertEnds(154, "", "trivet lock l -- sh -c 'exit 154'");
    }

    @Test
    void when_theCallersVariablesHaveTheScriptsNames_then_theCommandGetsTheirValues() {
        String names = "name root job command free program";
        String export = "for each in " + names + "; do export $each=\"$each *\"; done; ";
        String values = names.replace(" ", " *\n") + " *\n";
        assertEnds(0, values, export + "trivet lock l -- printenv " + names);
        assertEnds(0, values, export + "trivet edit k --editor 'printenv " + names + "; :'");
    }

    /** No JVM starts with these options. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "lock l -- sh show",
                "exec none/ -- sh show",
                "edit k --editor 'sh show'",
                "mirror fresh/ \"$(mktemp -d -p .)\" --once --on-change 'sh show'"
            })
    void when_variablesAreMeantForTheCommand_then_onlyItGetsThem_unchanged(String command) {
        assertEnds(0, "-Xss1 'ä *'\n@missing\n-Xmx1\n\n/c\n", """
                trivet put fresh/a 1 || exit
                echo 'printenv JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS LANGUAGE CDPATH LC_ALL
                  ! env | grep -e ^TRIVET_CALLER -e ^SHELLOPTS=.*noglob' > show
                export JAVA_TOOL_OPTIONS=$'-Xss1 \\'\\xc3\\xa4 *\\'' JDK_JAVA_OPTIONS=@missing _JAVA_OPTIONS=-Xmx1
                export LANGUAGE= CDPATH=/c SHELLOPTS
                env -u LC_ALL LANG=C trivet COMMAND
                """.replace("COMMAND", command));
    }

    @Test
    void when_variablesHaveNamesThatAShellDrops_then_aLocksCommandGetsThem() {
        assertEnds(0, "1\n", "f() { printenv a.b; }; export -f f; env a.b=1 trivet lock l -- bash -c f");
        assertEnds(0, "2\n", "echo 'echo 2' > a=b; chmod +x a=b; trivet lock l -- ./a=b");
    }

    @Test
    void when_theTerminalIsResizedAsACommandEnds_then_itsCodeIsKept() {
        assertEnds(0, "", """
                for _ in 1 2 3; do
                  trivet put resized v & command=$!
                  while kill -WINCH $command; do :; done
                  wait $command || exit
                done
                """);
    }
}
