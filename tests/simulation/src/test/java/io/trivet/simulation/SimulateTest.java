package io.trivet.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.torture.options.CommandLines;
import io.trivet.torture.options.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SimulateTest {
    @Test
    void when_optionsDoNotGoTogether_then_theyAreRefused() {
        assertEquals("--trace needs --seed", refusal("--trace", "t.txt"));
        assertEquals("--seed is for one run, --from and --runs are for many", refusal("--seed", "1", "--runs", "5"));
        assertEquals("--seed is for one run, --from and --runs are for many", refusal("--from", "3", "--seed", "1"));
    }

    @Test
    void when_traceCannotBeWritten_then_nothingRuns(@TempDir Path folder) {
        Path missing = folder.resolve("missing/t.txt");
        assertEquals("--trace cannot write " + missing, refusal("--seed", "1", "--trace", missing.toString()));
        assertEquals("--trace cannot write " + folder, refusal("--seed", "1", "--trace", folder.toString()));
        assertFalse(Files.exists(missing));
    }

    @Test
    void when_diskIsFull_then_traceIsNotSaidToBeThere() {
        assumeTrue(Files.exists(Path.of("/dev/full")), "only Linux has a file that is always full");
        Simulate simulate = CommandLines.parse(new Simulate(), "--seed", "1", "--trace", "/dev/full");
        String message =
                assertThrows(IOException.class, () -> simulate.run(System.out)).getMessage();
        assertTrue(message.startsWith("--trace cannot write /dev/full: "), message);
    }

    private static String refusal(String... arguments) {
        return assertThrows(UsageException.class, () -> CommandLines.parse(new Simulate(), arguments))
                .getMessage();
    }
}
