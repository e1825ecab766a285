package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.tagexpression.TagExpression;

/** No test falls between the tiers, or between the halves of the release run, of docs/testing.md. */
@Isolated("its process has the ports of all nodes for a moment, so none could listen again")
class TiersTest {
    private static final String TESTS = "/src/test/java/.*(Test|IT)\\.java";
    private static final Pattern TAGGED_CLASS = Pattern.compile("(?m)^@Tag\\(");
    private static final Pattern TEST = Pattern.compile("@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");
    private static final Pattern TAG = Pattern.compile("@Tag\\(");

    @Test
    void when_aTestHasATag_then_itIsKnown() throws Exception {
        Pattern unknownTag = Pattern.compile("(?m)^ *@Tag\\((?!\"(" + String.join("|", knownTags()) + ")\"\\))");
        List<Path> wrong = new ArrayList<>();
        for (Path test : Sources.matching("(?!tests/support/).*" + TESTS)) {
            if (unknownTag.matcher(Files.readString(test)).find()) {
                wrong.add(test);
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void when_mvnVerifyDoesNotBuildAModule_then_eachOfItsTestsHasATag() throws IOException {
        List<Path> untagged = new ArrayList<>();
        for (Path test : Sources.matching("(bench|tests/aging|tests/e2e)" + TESTS)) {
            String source = Files.readString(test);
            if (!TAGGED_CLASS.matcher(source).find()
                    && TAG.matcher(source).results().count()
                            < TEST.matcher(source).results().count()) {
                untagged.add(test);
            }
        }
        assertEquals(List.of(), untagged);
    }

    /** A test has the tags of its class and of its method, so up to three are combined. */
    @Test
    void when_aTestHasKnownTags_then_eitherTheGateOrOneHalfOfTheReleaseRunSelectsIt() throws Exception {
        List<TagExpression> runs = List.of(
                expression("echo \"$second_tier\""),
                expression("select_half once; echo \"$long_tags\""),
                expression("select_half commit; echo \"$long_tags\""));
        List<TestTag> known = knownTags().stream().map(TestTag::create).toList();
        for (TestTag first : known) {
            for (TestTag second : known) {
                for (TestTag third : known) {
                    List<TestTag> tags = List.of(first, second, third);
                    assertEquals(
                            1, runs.stream().filter(run -> run.evaluate(tags)).count(), tags::toString);
                }
            }
        }
    }

    @Test
    void when_bothHalvesRun_then_noPartIsLeftOut_andEachPodCaseRunsOnce() throws Exception {
        assertEquals(
                words("select_half all; echo ${parts[*]}"),
                words("for half in once commit; do select_half $half; echo ${parts[*]}; done"));
        for (String half : List.of("once", "commit")) {
            assertTrue(words("select_half " + half + "; echo ${parts[*]}").containsAll(List.of("long", "pods")), half);
        }
        assertEquals(
                evaluate(". tests/kubernetes/cases.sh; printf '%s\\n' ${cases[*]} | sort"),
                evaluate("for half in once commit; do select_half $half; printf '%s\\n' ${pod_cases[*]}; done | sort"));
    }

    private static List<String> knownTags() throws Exception {
        return Stream.concat(
                        Stream.of("gate", "once"),
                        words("echo ${slices[*]}").stream()
                                .flatMap(slice -> Stream.of("gate:" + slice, "release:" + slice)))
                .toList();
    }

    private static TagExpression expression(String command) throws Exception {
        return TagExpression.parseFrom(evaluate(command)).tagExpressionOrThrow(IllegalArgumentException::new);
    }

    private static Set<String> words(String command) throws Exception {
        return new TreeSet<>(List.of(evaluate(command).split("\\s+", -1)));
    }

    /** The output of a shell command that sees the definitions of {@code .ci/tiers}. */
    private static String evaluate(String command) throws Exception {
        Process shell = new ProcessBuilder("bash", "-e", "-c", ". .ci/tiers; " + command)
                .directory(Sources.ROOT.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, shell.waitFor(), output);
        return output.strip();
    }
}
