package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Finds code that serves only nodes below {@link Level#FLOOR}. After the floor has risen, this test lists what to delete. */
class FloorTest {
    private static final Pattern CONSTANT = Pattern.compile("\\bLevel[.#]([A-Z_]+)\\b");
    private static final Pattern MARK = Pattern.compile("Remove at floor (\\d+)");

    /** These name no feature. */
    private static final Set<String> BOUNDS = Set.of("OLDEST", "FLOOR", "FLOOR_RELEASE", "NEWEST");

    /** Code that opens stored data knows all levels. */
    private static final String OPENS_OLD_DATA = ".*/io/trivet/statemachine/.*|.*/upgrade/.*|.*/EtcdImport\\.java";

    @Test
    void when_theFloorHasReachedALevel_then_noCodeServesNodesBelowIt() throws IOException {
        assertEquals(List.of(), obsolete(Level.FLOOR));
    }

    @Test
    void when_theFloorRises_then_thePackageFollows() throws IOException {
        String preinst = Files.readString(Sources.ROOT.resolve("dist/deb/preinst"));
        assertTrue(preinst.contains("\nfloor=" + Level.FLOOR_RELEASE + " "));
    }

    @Test
    void when_theFloorRises_then_bothKindsOfMarkAreFound() {
        assertEquals(
                List.of("Level.USERS", "Remove at floor 7"),
                obsolete("Level.USERS // Remove at floor 7", 7, true).toList());
        assertEquals(
                List.of(), obsolete("Level.USERS // Remove at floor 7", 5, true).toList());
    }

    private static List<String> obsolete(int floor) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path source : Sources.matching("(?!tests/|bench/).*/src/main/.*\\.(java|js)")) {
            String text = Files.readString(source);
            boolean comparesLevels = text.contains("import " + Level.class.getName() + ";")
                    && !source.toString().matches(OPENS_OLD_DATA);
            obsolete(text, floor, comparesLevels).forEach(mark -> found.add(source.getFileName() + ": " + mark));
        }
        return found;
    }

    private static Stream<String> obsolete(String text, int floor, boolean comparesLevels) {
        return Stream.concat(
                        CONSTANT.matcher(comparesLevels ? text : "")
                                .results()
                                .filter(use -> !BOUNDS.contains(use.group(1)) && level(use.group(1)) <= floor),
                        MARK.matcher(text).results().filter(mark -> Integer.parseInt(mark.group(1)) <= floor))
                .map(match -> match.group());
    }

    private static int level(String feature) {
        try {
            return Level.class.getField(feature).getInt(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(feature, e);
        }
    }
}
