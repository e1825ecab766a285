package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** No test falls between the tiers of docs/testing.md. */
class TiersTest {
    private static final String TESTS = "/src/test/java/.*(Test|IT)\\.java";
    private static final Pattern SLICES = Pattern.compile("(?m)^slices=\\(([a-z ]+)\\)");
    private static final Pattern TAGGED_CLASS = Pattern.compile("(?m)^@Tag\\(");
    private static final Pattern TEST = Pattern.compile("@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");
    private static final Pattern TAG = Pattern.compile("@Tag\\(");

    @Test
    void when_aTestHasATag_then_itIsTheGateOrASlice() throws IOException {
        Matcher slices = SLICES.matcher(Files.readString(Sources.ROOT.resolve(".ci/run")));
        assertTrue(slices.find(), ".ci/run lists no slices");
        String known = "gate|(gate|release):(" + slices.group(1).replace(' ', '|') + ")";
        Pattern unknownTag = Pattern.compile("(?m)^ *@Tag\\((?!\"(" + known + ")\"\\))");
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
}
