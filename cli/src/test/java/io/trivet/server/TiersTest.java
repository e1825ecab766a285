package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No test falls between the tiers of docs/testing.md. */
class TiersTest {
    private static final Path ROOT = Path.of("..");

    /** Only {@code -Pfull} builds them, so they have no first tier. */
    private static final List<String> OF_FULL = List.of("bench", "tests/e2e");

    private static final List<String> OTHERS =
            List.of("client", "common", "statemachine", "raft", "server", "cli", "tests/torture", "tests/simulation");

    private static final Pattern SLICES = Pattern.compile("(?m)^slices=\\(([a-z ]+)\\)");
    private static final Pattern TAGGED_CLASS = Pattern.compile("(?m)^@Tag\\(");
    private static final Pattern TEST = Pattern.compile("@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");
    private static final Pattern TAG = Pattern.compile("@Tag\\(");

    @Test
    void when_aTestHasATag_then_itIsTheGateOrASlice() throws IOException {
        Matcher slices = SLICES.matcher(Files.readString(ROOT.resolve(".ci/run")));
        assertTrue(slices.find(), ".ci/run lists no slices");
        String known = "gate|(gate|release):(" + slices.group(1).replace(' ', '|') + ")";
        Pattern unknownTag = Pattern.compile("(?m)^ *@Tag\\((?!\"(" + known + ")\"\\))");
        List<Path> wrong = new ArrayList<>();
        for (Path test : tests(Stream.concat(OF_FULL.stream(), OTHERS.stream()).toList())) {
            if (unknownTag.matcher(Files.readString(test)).find()) {
                wrong.add(test);
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void when_mvnVerifyDoesNotBuildAModule_then_eachOfItsTestsHasATag() throws IOException {
        List<Path> untagged = new ArrayList<>();
        for (Path test : tests(OF_FULL)) {
            String source = Files.readString(test);
            if (!TAGGED_CLASS.matcher(source).find()
                    && TAG.matcher(source).results().count()
                            < TEST.matcher(source).results().count()) {
                untagged.add(test);
            }
        }
        assertEquals(List.of(), untagged);
    }

    private static List<Path> tests(List<String> modules) throws IOException {
        List<Path> tests = new ArrayList<>();
        for (String module : modules) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
                files.filter(file -> file.toString().matches(".*(Test|IT)\\.java"))
                        .forEach(tests::add);
            }
        }
        assertFalse(tests.isEmpty());
        return tests;
    }
}
