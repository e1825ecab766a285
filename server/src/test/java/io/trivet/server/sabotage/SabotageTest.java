package io.trivet.server.sabotage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import net.bytebuddy.description.type.TypeDescription;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SabotageTest {
    private static final Path TORTURE = Path.of("../tests/e2e/src/test/java/io/trivet/torture/it/SabotageIT.java");
    private static final Path HEAP = TORTURE.resolveSibling("HeapFullIT.java");
    private static final Path SIMULATION =
            Path.of("../tests/simulation/src/test/java/io/trivet/simulation/it/SabotageIT.java");

    @ParameterizedTest
    @EnumSource
    void when_aSabotageIsLookedFor_then_thereIsOneSuchMethod(Sabotage sabotage) throws ClassNotFoundException {
        Class<?> target = Class.forName(sabotage.target(), false, getClass().getClassLoader());
        assertEquals(
                1,
                TypeDescription.ForLoadedType.of(target)
                        .getDeclaredMethods()
                        .filter(sabotage.method())
                        .size());
    }

    @Test
    void when_thereIsASabotage_then_aTestRunsIt() throws IOException {
        for (Sabotage sabotage : Sabotage.values()) {
            assertTrue(
                    runs(TORTURE, sabotage) || runs(SIMULATION, sabotage) || runs(HEAP, sabotage), sabotage::toString);
        }
    }

    @Test
    void when_theGuaranteesNameASabotage_then_theTestOfThatColumnRunsIt() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../docs/guarantees.md")).stream()
                .dropWhile(line -> !line.equals("| Guarantee | Tests | The torture catches | The simulation catches |"))
                .takeWhile(line -> line.startsWith("|"))
                .toList();
        assertFalse(rows.isEmpty(), "the table of guarantees has another heading");
        for (String row : rows) {
            List<String> cells = List.of(row.split("\\|", -1));
            assertRuns(TORTURE, cells.get(3));
            assertRuns(SIMULATION, cells.get(4));
        }
    }

    private static void assertRuns(Path test, String cell) throws IOException {
        for (String name : Pattern.compile("`(.*?)`")
                .matcher(cell)
                .results()
                .map(code -> code.group(1))
                .toList()) {
            assertTrue(runs(test, Sabotage.ofName(name)), test + " does not run " + name);
        }
    }

    /** Whether the name starts a string, or a row of a table in a text block. */
    private static boolean runs(Path test, Sabotage sabotage) throws IOException {
        return Pattern.compile("(?m)(\"|^ +)" + sabotage + "[\",;]")
                .matcher(Files.readString(test))
                .find();
    }
}
