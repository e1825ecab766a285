package io.trivet.server.sabotage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import net.bytebuddy.description.type.TypeDescription;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SabotageTest {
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
        String tests = Files.readString(Path.of("../tests/e2e/src/test/java/io/trivet/torture/it/SabotageIT.java"))
                + Files.readString(
                        Path.of("../tests/simulation/src/test/java/io/trivet/simulation/it/SabotageIT.java"));
        assertEquals(
                List.of(),
                Stream.of(Sabotage.values())
                        .map(sabotage ->
                                sabotage.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                        .filter(name -> !tests.contains('"' + name) && !tests.contains(' ' + name + ';'))
                        .toList());
    }
}
