package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts that decide what {@code .ci/run} runs and whether it passes, in a repository of their own. */
@Tag("gate:tools")
class CiScriptsIT {
    @TempDir
    private Path repository;

    @BeforeEach
    void createRepository() throws IOException {
        bash("git init --quiet && git config user.name test && git config user.email test@example.com")
                .checked();
        bash("tar -C \"$PROJECT\" -c --exclude .ci/logs .ci .gitignore bin/common.sh | tar -x")
                .checked();
    }

    @Test
    void when_testsAreAdded_then_theyAreNew_butNotThoseThatWereChangedOrMoved() throws IOException {
        for (String name : List.of("Changed", "Moved")) {
            write("a/src/test/" + name + ".java", "class " + name + " {}\n");
        }
        bash("git add . && git commit --quiet -m first && git tag first").checked();
        assertEquals(
                "a/src/test/Changed.java|a/src/test/Moved.java",
                bash(".ci/old-tests first").checked().output().strip());

        write("a/src/test/Changed.java", "class Changed { int more; }\n");
        write("a/src/main/Main.java", "class Main {}\n");
        write("b/src/test/Committed.java", "class Committed {}\n");
        bash("mv a/src/test/Moved.java b/src/test && git add . && git commit --quiet -m second")
                .checked();
        write("b/src/test/Untracked.java", "class Untracked {}\n");
        assertEquals(
                "a/src/test/Changed.java|b/src/test/Moved.java\n",
                bash(".ci/old-tests first").checked().output());
        assertEquals(1, bash(".ci/old-tests").exitCode(), "this repository lacks the project's history");
    }

    @Test
    void when_theArgumentsAreWrong_then_nothingRuns() {
        for (String arguments : List.of(
                "slice",
                "slice raft nothing",
                "release nothing",
                "release once tls",
                "release commit mutants",
                "quick raft",
                "nothing")) {
            assertEquals(2, bash(".ci/run " + arguments).exitCode(), arguments);
        }
        assertFalse(Files.exists(repository.resolve(".ci/logs")));
    }

    @Test
    void when_aTestIsSkipped_then_theReportFailsUnlessNameAndReasonAreListed() throws IOException {
        write(
                "tests.tsv",
                "passed\ta.One.x\t1\npassed\ta.One.x\t1\npassed\ta.Two.x\t3\ntook\ta.One\t5\ntook\ta.One\t7\n");
        write(".ci/skips", "# Nothing.\n\n");
        String clean = bash(".ci/report tests.tsv").checked().output();
        assertTrue(
                clean.endsWith(
                        "12 a.One\nci: tests of the three tiers: 1, 0 and 1\nci: 2 passed, 0 failed, 0 skipped\n"),
                clean);

        bash("printf 'skipped\\ta.Two.y\\tno root\\n' >> tests.tsv").checked();
        for (String list : List.of("# Nothing.\n\n", "a.Two.y: no gcc\n", "a.Two.z: no root\n")) {
            write(".ci/skips", list);
            Tool refused = bash(".ci/report tests.tsv");
            assertEquals(1, refused.exitCode());
            assertTrue(refused.messages().contains("a.Two.y: no root"), refused::toString);
        }
        write(".ci/skips", "a(b\n");
        assertEquals(1, bash(".ci/report tests.tsv").exitCode(), "a wrong expression allows nothing");
        write(".ci/skips", "a.Two.y: no root\n");
        assertTrue(bash(".ci/report tests.tsv").checked().output().endsWith(" 1 skipped\n"));
    }

    @Test
    void when_newFilesHaveFaults_then_eachCheckFindsItsOwn_andOldFilesAreLeftAlone() throws IOException {
        assumeTrue(Tool.installed("shellcheck") && Tool.installed("npm"), "there is no shellcheck or no npm");
        write("old.js", "export const twice = number => 2 * number + missing;\n");
        write("old.sh", "echo $1\n");
        write(".ci/unchecked", "bin/common.sh\nold.js\nold.sh\n");
        write("good.js", "import {twice} from './old.js';\n\nexport const four = twice(2);\n");
        bash(".ci/lint").checked();

        assertFound("a script", "#!/bin/sh\necho $1\n", "SC2086");
        assertFound("unused.js", "const unused = 1;\nexport {};\n", "no-unused-vars");
        assertFound("untyped.js", "export const half = number => number / 2;\n", "TS7006");
    }

    private void assertFound(String file, String text, String finding) throws IOException {
        write(file, text);
        Tool lint = bash(".ci/lint");
        assertEquals(1, lint.exitCode(), lint::toString);
        assertTrue(lint.output().contains(finding), lint::toString);
        assertFalse(lint.output().contains("old."), lint::toString);
        Files.delete(repository.resolve(file));
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(repository.resolve(file).getParent());
        Files.writeString(repository.resolve(file), text);
    }

    private Tool bash(String command) {
        Map<String, String> folders = Map.of(
                "REPOSITORY",
                repository.toString(),
                "PROJECT",
                ProjectRoot.find().directory().toString());
        return Tool.run(Clusters.PATIENCE, folders, List.of("bash", "-c", "cd \"$REPOSITORY\" && " + command));
    }
}
