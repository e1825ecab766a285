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
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts that decide what {@code .ci/run} runs and whether it passes, in a repository of their own. */
@Tag("gate")
class CiScriptsIT {
    @TempDir
    private Path repository;

    @BeforeEach
    void createRepository() throws IOException {
        bash("git init --quiet && git config user.name test && git config user.email test@example.com")
                .checked();
        bash("tar -C \"$PROJECT\" -c --exclude .ci/logs .ci .gitignore bin/common.sh | tar -x")
                .checked();
        write("PageIT.java", tag("page"));
        write("BackupIT.java", tag("backup"));
        write(".ci/paths", "# A comment.\n\n^ui/  pa.*\n");
        bash("git add . && git commit --quiet -m first && echo \"all $(git rev-parse HEAD)\" > .ci/last-release-run")
                .checked();
    }

    private static String tag(String slice) {
        return "@Tag(\"release:" + slice + "\")\n";
    }

    @Test
    void when_severalSlicesAreDue_then_eachHasItsTurn_andTheRestIsNamed() throws IOException {
        write("ui/new.txt", "");
        Tool first = bash(".ci/slices").checked();
        bash("git commit --quiet --allow-empty -m next").checked();
        Tool second = bash(".ci/slices").checked();

        assertEquals(List.of("page\n", "packages\n"), List.of(first.output(), second.output()));
        assertTrue(first.messages().endsWith(".ci/run slice packages\n"), first::messages);
    }

    @Test
    void when_filesHaveChangedSinceTheReleaseRun_then_theirSlicesAreDue() throws IOException {
        assertEquals(Set.of(), due());

        write("ui/new.txt", "");
        assertEquals(Set.of("packages", "page"), due());

        write("BackupIT.java", tag("backup") + "// more\n");
        assertEquals(Set.of("backup", "packages", "page"), due());
        assertEquals(
                ".ci/last-release-run\nBackupIT.java\nui/new.txt\n",
                bash("LC_ALL=C .ci/slices --changed").checked().output());
    }

    @Test
    void when_aSliceHasPassedSinceItsFilesChanged_then_itIsDueOnlyAfterTheNextChange() throws IOException {
        write("ui/new.txt", "");
        bash("git add . && git commit --quiet --amend --no-edit").checked();
        bash("echo \"slice:page $(git rev-parse HEAD)\" >> .ci/last-release-run")
                .checked();
        assertEquals(Set.of("packages"), due());

        write("ui/new.txt", "more");
        assertEquals(Set.of("packages", "page"), due());
    }

    @Test
    void when_theCommitOfTheReleaseRunIsUnknown_then_allFilesCountAsChanged() throws IOException {
        write(".ci/last-release-run", "all " + "1".repeat(40) + "\n");
        assertEquals(Set.of("backup", "page"), due());
    }

    @Test
    void when_aLineOfThePathsIsWrong_then_theChoiceFails() throws IOException {
        for (String line : List.of("^ui/  browser\n", "^ui/(  page\n")) {
            write(".ci/paths", line);
            assertEquals(1, bash(".ci/slices").exitCode(), line);
        }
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

    /** The slice that the gate runs, and those that it only names. */
    private Set<String> due() {
        Tool choice = bash(".ci/slices").checked();
        Set<String> due = new TreeSet<>(choice.output().lines().toList());
        Matcher rest = Pattern.compile("run slice (.*)").matcher(choice.messages());
        if (rest.find()) {
            due.addAll(List.of(rest.group(1).split(" ", -1)));
        }
        return due;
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
                ProjectRoot.find().folder().toString());
        return Tool.run(Clusters.PATIENCE, folders, List.of("bash", "-c", "cd \"$REPOSITORY\" && " + command));
    }
}
