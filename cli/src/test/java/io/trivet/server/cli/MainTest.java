package io.trivet.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What people type. */
class MainTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
    }

    /** All that there is would push the mistake off the screen. */
    @Test
    void when_aCommandIsMisspelt_then_itIsNamed_withOneThatIsLikeIt() {
        assertEquals(2, run("wach", "a"));
        assertEquals(
                "there is no command 'wach'\nDid you mean: trivet watch or trivet check or trivet archive?\nSee trivet --help\n",
                err.toString());
    }

    @Test
    void when_aCommandOfACommandIsMisspelt_then_itIsNamed() {
        assertEquals(2, run("snapshot", "svae", "backup.trivet"));
        assertEquals("there is no command 'svae'\nSee trivet snapshot --help\n", err.toString());
    }

    @Test
    void when_nothingIsTyped_then_allCommandsAreShown() {
        assertEquals(2, run());
        assertTrue(err.toString().contains("\n  server "), err::toString);
        assertTrue(err.toString().contains("\n  get "), err::toString);
    }

    /** Each is read without the others. */
    @ParameterizedTest
    @CsvSource({"server, --check", "get, --revision", "member, add", "completion, --help"})
    void when_aCommandIsAskedForHelp_then_itIsItsOwn(String command, String has) {
        assertEquals(0, run(command, "--help"));
        assertTrue(out.toString().startsWith("Usage: trivet " + command + " "), out::toString);
        assertTrue(out.toString().contains(has), out::toString);
    }
}
