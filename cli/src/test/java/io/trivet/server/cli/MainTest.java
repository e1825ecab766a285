package io.trivet.server.cli;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.Run;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What people type. */
class MainTest {

    /** All that there is would push the mistake off the screen. */
    @Test
    void when_aCommandIsMisspelt_then_itIsNamed_withOneThatIsLikeIt() {
        Run run = trivet("wach", "a").fails(2);
        assertEquals(
                "there is no command 'wach'\nDid you mean: trivet watch or trivet check or trivet archive?\nSee trivet --help\n",
                run.err());
    }

    @Test
    void when_aCommandOfACommandIsMisspelt_then_itIsNamed() {
        Run run = trivet("snapshot", "svae", "backup.trivet").fails(2);
        assertEquals("there is no command 'svae'\nSee trivet snapshot --help\n", run.err());
    }

    @Test
    void when_nothingIsTyped_then_allCommandsAreShown() {
        trivet().fails(2, "\n  server ", "\n  get ");
    }

    /** Each is read without the others. */
    @ParameterizedTest
    @CsvSource({"server, --check", "get, --revision", "member, add", "completion, --help"})
    void when_aCommandIsAskedForHelp_then_itIsItsOwn(String command, String has) {
        Run run = trivet(command, "--help").succeeds();
        assertTrue(run.out().startsWith("Usage: trivet " + command + " "), run.out());
        assertTrue(run.out().contains(has), run.out());
    }
}
