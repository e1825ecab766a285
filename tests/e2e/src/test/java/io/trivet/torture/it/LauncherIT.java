package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the scripts call Java, whose part a script plays that prints its arguments. */
@Tag("gate:tools")
class LauncherIT {
    private static final String PLAYED_VERSION = Checkout.USERS_OUTPUT + """
            if [ "$1" = -version ]; then echo 'openjdk version "25.0.1" 2025-10-21' >&2; exit; fi
            """;

    private static Checkout checkout;

    @BeforeAll
    static void copy(@TempDir Path folder) throws IOException {
        checkout = Checkout.withPlayers(Files.createDirectories(folder.resolve("a folder")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"trivet", "snapshot", "restore", "cluster", "bench", "torture"})
    void when_calledThroughLinks_then_theProjectIsFound(String script) throws IOException {
        Path links = Files.createDirectories(checkout.root().resolve("links"));
        Files.createSymbolicLink(links.resolve(script), Path.of("../bin", script));
        Files.createSymbolicLink(links.resolve("my-" + script), Path.of(script));
        Tool tool = Tool.run(
                Checkout.LIMIT,
                checkout.environment(),
                List.of("bash", "-c", "cd '" + links + "' && CDPATH=/ ./my-" + script + " --version"));
        String module = Map.of("bench", "bench", "torture", "tests/torture").getOrDefault(script, "cli");
        assertTrue(tool.checked().output().contains(checkout.root() + "/" + module + "/target/"), tool::toString);
    }

    /** Maven is played: like the real one, it keeps a JAR that has not changed. */
    @Test
    void when_aSourceOrAJarHasChanged_then_whatDependsOnItIsMadeOnce(@TempDir Path folder) throws IOException {
        Checkout own = Checkout.withPlayers(folder);
        own.player("javac", "");
        own.player("mvn", "touch cli/target/.built\n");
        for (String module : List.of(
                "client", "etcd-proto", "common", "statemachine", "raft", "server", "backup", "migration", "cli")) {
            Files.createDirectories(folder.resolve(module).resolve("src/main"));
            Files.createFile(folder.resolve(module).resolve("pom.xml"));
        }
        Files.createFile(folder.resolve("pom.xml"));
        assertEquals(List.of("building", "making", "training"), preparations(own));
        assertEquals(List.of(), preparations(own));

        makeNewest(folder, "raft/pom.xml");
        assertEquals(List.of("building"), preparations(own));
        assertEquals(List.of(), preparations(own));

        makeNewest(folder, "cli/target/lib/trivet-raft.jar");
        assertEquals(List.of("making", "training"), preparations(own));
        assertEquals(List.of(), preparations(own));
    }

    /** As where the user who runs it may not write to the build, or after a library of a package was replaced. */
    @ParameterizedTest
    @CsvSource({"get, trivet-tools.jsa", "server, trivet-server.jsa"})
    void when_aJarIsNewerThanAnArchive_then_theArchiveIsNotUsed(String command, String archive, @TempDir Path folder)
            throws IOException {
        Checkout own = Checkout.withPlayers(folder);
        own.player("java", PLAYED_VERSION + "printf '%s\\n' \"$@\"\n");
        Path lib = folder.resolve("cli/target/lib");
        Files.writeString(lib.resolve(archive), "classes");
        String option = "-XX:AOTCache=" + lib.resolve(archive);

        makeNewest(folder, "conf"); // the JARs and the archive have the same time, as in a package
        assertTrue(own.run("bin/trivet", command).checked().output().contains(option));

        makeNewest(folder, "cli/target/lib/trivet-raft.jar");
        assertFalse(own.run("bin/trivet", command).checked().output().contains(option));
    }

    @Test
    void when_helpIsAsked_then_anOlderBuildGivesIt(@TempDir Path folder) throws IOException {
        Checkout own = Checkout.withPlayers(folder);
        own.player("mvn", "exit 1\n");
        Files.createFile(folder.resolve("bench/target/.built"));
        own.run(Map.of("TRIVET_BUILD", ""), "bin/bench", "--help").checked();
    }

    /** The first word of each message. */
    private static List<String> preparations(Checkout own) {
        Tool tool =
                own.run(Map.of("TRIVET_BUILD", ""), "bin/trivet", "--version").checked();
        return tool.messages().lines().map(line -> line.split("[ ,]")[1]).toList();
    }

    private static void makeNewest(Path folder, String file) {
        String script = "cd \"$0\" && find . -exec touch -d 2020-01-01 {} + && touch \"$1\"";
        Tool.run(Checkout.LIMIT, Map.of(), List.of("bash", "-c", script, folder.toString(), file))
                .checked();
    }

    /** A build from an archive of the files knows no commit. */
    @Test
    void when_versionIsAsked_then_itIsTheReleaseAndTheCommit() {
        Tool tool = Tool.project(Checkout.LIMIT, "bin/trivet", "--version").checked();
        String version = "trivet [0-9]+[.][0-9]+[.][0-9]+([+][0-9a-f]{10,}(-dirty)?)?, Java .*";
        assertTrue(tool.output().strip().matches(version), tool::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "TRIVET_JAVA_OPTS"})
    void when_aCollectorIsChosen_then_noOtherIs(String variable) {
        assertEquals(0, count(Map.of(variable, "-Xss1m -XX:+UseG1GC"), "bin/trivet", "-XX:+UseSerialGC"));
        assertEquals(1, count(Map.of(variable, "-XX:-UseGCOverheadLimit"), "bin/trivet", "-XX:+UseSerialGC"));
    }

    @Test
    void when_aCollectorIsChosenForTheLoad_then_noOtherIs() {
        Map<String, String> chosen = Map.of("TRIVET_TORTURE_OPTS", "-XX:+UseZGC", "TRIVET_BENCH_OPTS", "-XX:+UseG1GC");
        assertEquals(0, count(chosen, "bin/torture", "-XX:+UseParallelGC"));
        assertEquals(0, count(chosen, "bin/bench", "-XX:+UseSerialGC"));
        assertEquals(1, count(Map.of(), "bin/torture", "-XX:+UseParallelGC"));
    }

    /** Digests of large backups take ten times as long without the second compiler. */
    @Test
    void when_allDataIsRead_then_itIsCompiledWell() {
        Map<String, String> environment = Map.of("TRIVET_JAVA_OPTS", "");
        assertEquals(1, count(environment, "bin/trivet", "-XX:TieredStopAtLevel=1"));
        assertEquals(0, count(environment, "bin/restore", "-XX:TieredStopAtLevel=1"));
        assertEquals(0, count(environment, "bin/snapshot", "-XX:TieredStopAtLevel=1"));
    }

    @EnabledOnOs(OS.LINUX)
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0::/system.slice/a b.service | system.slice/a b.service/memory.max=400 | 200
            0::/team.slice/trivet.service | team.slice/memory.max=300,team.slice/trivet.service/memory.max=max | 150
            0::/team.slice/trivet.service | memory.max=900,team.slice/memory.max=800,team.slice/trivet.service/memory.max=600 | 300
            0::/team.slice/trivet.service | other.slice/memory.max=300,team.slice/memory.max=2048 | 512
            0::/ | memory.max=256 | 128
            5:cpu:/other,4:memory:/team/trivet,0::/ | memory/team/memory.limit_in_bytes=400,memory/other/memory.limit_in_bytes=100 | 200
            4:memory:/docker/f00d | memory/memory.limit_in_bytes=256 | 128
            4:memory:/ | memory/memory.limit_in_bytes=18446744073709551615B | 512
            """)
    void when_aCgroupLimitsMemory_then_theHeapIsHalfOfIt(String groups, String limits, int heap, @TempDir Path kernel)
            throws IOException {
        Map<String, String> files = new HashMap<>();
        for (String limit : limits.split(",", -1)) {
            String value = limit.substring(limit.indexOf('=') + 1); // MiB, unless it ends with B
            files.put(
                    limit.substring(0, limit.indexOf('=')),
                    value.matches("[0-9]+") ? Long.toString(Long.parseLong(value) << 20) : value.replace("B", ""));
        }
        assertEquals(
                List.of("-Xmx" + heap + "m"),
                optionsOfNode(kernel, groups, files).stream()
                        .filter(line -> line.startsWith("-Xmx"))
                        .toList());
    }

    @EnabledOnOs(OS.LINUX)
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0::/ | cpu.max=max 100000 | 9
            0::/ | cpu.max=200000 100000 | 9
            0::/ | cpu.max=150000 100000 | 15
            0::/team/trivet | team/cpu.max=5000 100000,team/trivet/cpu.max=400000 100000 | 15
            5:cpu:/pod,3:cpuset:/other | cpu/pod/cpu.cfs_quota_us=50000,cpu/pod/cpu.cfs_period_us=100000 | 15
            5:cpu:/pod | cpu/pod/cpu.cfs_quota_us=-1,cpu/pod/cpu.cfs_period_us=100000 | 9
            """)
    void when_aNodeHasNoCoreToSpare_then_theSecondCompilerWaitsLonger(
            String groups, String limits, int calls, @TempDir Path kernel) throws IOException {
        assumeTrue(Runtime.getRuntime().availableProcessors() >= 2, "this machine has one core");
        Map<String, String> files = new HashMap<>();
        for (String limit : limits.split(",", -1)) {
            files.put(limit.substring(0, limit.indexOf('=')), limit.substring(limit.indexOf('=') + 1));
        }
        List<String> options = optionsOfNode(kernel, groups, files);
        assertTrue(options.contains("-XX:Tier2InvokeNotifyFreqLog=" + calls), options::toString);
    }

    /** With the real JVM, which warns of sizes that do not fit together. Its default is a third of the heap. */
    @ParameterizedTest
    @CsvSource({
        "-Xmx512m, 80",
        "-Xmx2G, 320",
        "-Xmx1g -Xmx128m, 20",
        "-Xmx64m, 10",
        "-Xmx96m -XX:MaxHeapFreeRatio=50, 32",
        "-Xmn40m, 40",
        "-Xms600m -Xmx600m, 200",
        "-Xmx98304k, 32"
    })
    void when_theHeapIsSized_then_theYoungGenerationFitsIt(String options, long mib) {
        Tool tool = Tool.run(
                        Checkout.LIMIT,
                        Map.of("TRIVET_JAVA_OPTS", options + " -XX:+PrintFlagsFinal -version"),
                        List.of("bin/trivet", "server"))
                .checked();
        assertEquals(
                List.of(Long.toString(mib << 20)),
                Pattern.compile(" MaxNewSize += (\\d+)")
                        .matcher(tool.messages())
                        .results()
                        .map(found -> found.group(1))
                        .toList());
        assertFalse(tool.messages().contains("[warning]"), tool::toString);
    }

    /** What the JVM is given for a node. The script sees made-up files in place of the kernel's, in a namespace of its own. */
    private static List<String> optionsOfNode(Path kernel, String groups, Map<String, String> files)
            throws IOException {
        Files.createDirectories(kernel.resolve("cgroup"));
        Files.writeString(kernel.resolve("groups"), groups.replace(',', '\n') + "\n");
        for (Map.Entry<String, String> limit : files.entrySet()) {
            Path file = kernel.resolve("cgroup").resolve(limit.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, limit.getValue() + "\n");
        }
        Path java = Files.createDirectories(kernel.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/usr/bin/env bash\n" + Checkout.USERS_OUTPUT + "printf '%s\\n' \"$@\"\n");
        assertTrue(java.toFile().setExecutable(true));
        Files.writeString(kernel.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        String script = "mount --bind \"$0/cgroup\" /sys/fs/cgroup && mount --bind \"$0/groups\" /proc/$$/cgroup"
                + " && echo mounted && JAVA_HOME=$0 TRIVET_JAVA_OPTS= exec \"$1\" server";
        String launcher = checkout.root().resolve("bin/trivet").toString();
        Tool tool = Tool.run(
                Checkout.LIMIT,
                checkout.environment(),
                List.of("unshare", "--map-root-user", "--mount", "bash", "-c", script, kernel.toString(), launcher));
        assumeTrue(tool.output().startsWith("mounted"), "this user cannot have a namespace for mounts");
        return tool.checked().output().lines().toList();
    }

    /** A training run that fails leaves an empty archive, in place of a good one. */
    @Test
    void when_theTimeForTrainingIsNoNumber_then_nothingIsTrained() {
        Tool tool = checkout.run(Map.of("TRIVET_TRAINING_SECONDS", "2m"), "bin/trivet", "training-run");
        assertEquals("trivet: TRIVET_TRAINING_SECONDS is '2m', not a number from 0 to 99999\n", tool.messages());
        assertEquals(2, tool.exitCode());
        assertFalse(Files.exists(checkout.root().resolve("cli/target/lib/trivet-server.jsa")));
    }

    /** As after ssh, which brings the locale of another machine. */
    @ParameterizedTest
    @ValueSource(strings = {"C", "xx_XX.UTF-8"})
    void when_theLocaleIsMissing_then_argumentsKeepTheirLetters(String locale, @TempDir Path home) throws IOException {
        Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/usr/bin/env bash\n" + Checkout.USERS_OUTPUT + "echo \"$LC_ALL\"\n");
        assertTrue(java.toFile().setExecutable(true));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        Map<String, String> environment =
                Map.of("JAVA_HOME", home.toString(), "LC_ALL", "", "LC_CTYPE", "", "LANG", locale);
        assertEquals(
                "C.UTF-8\n",
                checkout.run(environment, "bin/trivet", "get", "käse").output());
    }

    /** A JVM keeps SIGQUIT for itself, and blocks it for what it starts, such as this test's commands. */
    @Test
    void when_aLockGetsSigquit_then_itsJvmGetsAnotherSignal(@TempDir Path folder) throws IOException {
        Tool env = Tool.run(Checkout.LIMIT, Map.of(), List.of("env", "--default-signal=QUIT", "true"));
        assumeTrue(env.exitCode() == 0, "env cannot unblock SIGQUIT here");
        Checkout lock = Checkout.withPlayers(folder);
        lock.player("java", PLAYED_VERSION + """
                trap 'exit 3' VTALRM
                while :; do # the launcher may not be ready for the first
                  kill -QUIT $PPID
                  sleep 0.1
                done
                """);
        List<String> command = List.of("env", "--default-signal=QUIT", folder + "/bin/trivet", "lock", "a", "--", "b");
        Tool ended = Tool.run(Checkout.LIMIT, lock.environment(), command);
        assertEquals(3, ended.exitCode(), ended::toString);
    }

    @Test
    void when_theJvmOfALockIsKilled_then_theCommandIsEnded(@TempDir Path folder) throws IOException {
        assumeTrue(Files.exists(Path.of("/proc/self/environ")), "only Linux shows what belongs to a command");
        Checkout lock = Checkout.withPlayers(folder);
        lock.player("java", PLAYED_VERSION + """
                for option; do
                  case $option in -Dtrivet.job=*) job=${option#*=} ;; esac
                done
                TRIVET_JOB=$job sleep 600 &
                until grep -qs "TRIVET_JOB=$job" "/proc/$!/environ"; do :; done # it is a copy of this script at first
                echo $!
                kill -KILL $$
                """);
        Tool ended = lock.run("bin/trivet", "lock", "a", "--", "b");
        assertEquals(137, ended.exitCode(), ended::toString);
        long command = Long.parseLong(ended.output().strip());
        // Nobody may have asked for its exit code; then there is a process left, but no program.
        assertTrue(
                ProcessHandle.of(command)
                        .flatMap(process -> process.info().command())
                        .isEmpty(),
                ended::toString);
    }

    private static long count(Map<String, String> environment, String script, String option) {
        Tool tool = checkout.run(environment, script, "--version").checked();
        return Arrays.stream(tool.output().split("\n", -1))
                .filter(option::equals)
                .count();
    }

    @Test
    void when_javaIsMissingOrOld_then_oneSentenceSaysSo(@TempDir Path home) throws IOException {
        Map<String, String> environment = Map.of("JAVA_HOME", home.toString());
        String missing = "there is no java in JAVA_HOME, which is " + home + "; install a JDK, 25 or newer\n";
        assertEquals(
                "trivet: " + missing, checkout.run(environment, "bin/snapshot").messages());
        assertEquals("bench: " + missing, checkout.run(environment, "bin/bench").messages());

        Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                echo 'Picked up JAVA_TOOL_OPTIONS: -Dx=y' >&2
                echo 'java version "1.8.0_392"' >&2
                """);
        assertTrue(java.toFile().setExecutable(true));
        String old =
                "trivet: " + java + " is Java %s; install a JDK, 25 or newer, and set JAVA_HOME to its directory\n";
        assertEquals(
                old.formatted("1.8.0_392"),
                checkout.run(environment, "bin/trivet").messages());

        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"21.0.2\"\n");
        assertEquals(
                old.formatted("21.0.2"), checkout.run(environment, "bin/trivet").messages());

        Path linked = Files.createDirectories(home.resolve("usr/bin")); // asking would start a second JVM each time
        Files.createSymbolicLink(linked.resolve("java"), java);
        String messages = checkout.run(Map.of("JAVA_HOME", linked.getParent().toString()), "bin/trivet")
                .messages();
        assertTrue(messages.contains(" is Java 21.0.2;"), messages);
    }
}
